# All images, by build target: node (without a target), etcd, operator, and client for the end-to-end tests.
#   docker build .     from a clone, or from the URL of a Git repository: Maven builds the programs in the first stages
#   make image         with the programs as Maven has built them outside, which is quicker
# Written for every builder, also the one without BuildKit, which goes through all stages up to the target.
ARG JDK=eclipse-temurin:25-jdk
ARG JRE=eclipse-temurin:25-jre
ARG VERSION=0.7.0-SNAPSHOT

# ---- the programs
FROM ${JDK} AS build
WORKDIR /kelvin
COPY . .
# What scripts/image sends has a folder built. Without a target for it, a program is missing there.
RUN set -eu; \
    if [ ! -d built ]; then \
      apt-get update -q; \
      apt-get install -q -y --no-install-recommends ca-certificates curl; \
      ./mvnw -B -q -pl backup,operator -am package -DskipTests -Dspotless.check.skip -Dexec.skip; \
      scripts/gather built node operator; \
    fi; \
    mkdir -p built/kelvin/cli built/kelvin-operator built/kelvin-check built/data; \
    # What a pod may have is the node's, so the command line gets less than elsewhere.
    find built/kelvin/cli -name jvm.options -exec sed -i 's/^-Xmx.*/-Xmx64m/' {} +

FROM ${JRE} AS jre

# ---- below the programs: Java, the C libraries, and BusyBox for people and probes
FROM ${JDK} AS system
RUN apt-get update -q && apt-get install -q -y --no-install-recommends busybox-static libstdc++6
COPY --from=jre /opt/java/ /system/opt/java/
RUN set -eu; \
    cd /system; \
    mkdir -p etc tmp usr/bin usr/lib usr/lib64 usr/local/bin usr/sbin var/lib/dpkg/status.d; \
    chmod 1777 tmp; \
    for directory in bin lib lib64 sbin; do ln -s "usr/$directory" "$directory"; done; \
    cp -L --parents /usr/lib/*/libstdc++.so.6 \
      $(ldd /usr/lib/*/libstdc++.so.6 opt/java/openjdk/lib/server/libjvm.so | grep -o '/[^ ]* (0x' | cut -d ' ' -f 1 | sort -u) .; \
    cp -L "$(command -v busybox)" usr/bin/; \
    busybox --install -s usr/bin; \
    # The programs' AOT caches take the place of these.
    rm -f opt/java/openjdk/lib/server/classes*.jsa; \
    # For scanners, which look up what is known about a package.
    for package in busybox-static libc6 libgcc-s1 libstdc++6; do dpkg -s "$package" >"var/lib/dpkg/status.d/$package"; done; \
    cp -L /etc/os-release etc/; \
    echo 'hosts: files dns' >etc/nsswitch.conf; \
    printf '%s\n' root:x:0:0::/:/bin/sh kelvin:x:65532:65532::/:/bin/sh >etc/passwd; \
    printf '%s\n' root:x:0: kelvin:x:65532: >etc/group

FROM scratch AS base
COPY --from=system /system/ /
ENV PATH=/opt/java/openjdk/bin:/usr/local/bin:/usr/bin \
    JAVA_HOME=/opt/java/openjdk \
    LANG=C.UTF-8 \
    MALLOC_ARENA_MAX=2
ARG VERSION
LABEL org.opencontainers.image.version=${VERSION} \
      org.opencontainers.image.licenses=Apache-2.0
# A number, so that Kubernetes can tell that it is not root.
USER 65532:65532

# ---- the operator of KvClusters
FROM base AS operator
LABEL org.opencontainers.image.title="Kelvin operator" \
      org.opencontainers.image.description="Runs Kelvin clusters on Kubernetes"
COPY --from=build /kelvin/built/kelvin-operator/ /opt/kelvin-operator/
# Classes as a start needs them. There is no Kubernetes here: the operator begins, waits for one, and is told to end.
# A builder without BuildKit comes by here for the other images too, when there may be no operator.
USER 0:0
RUN test -f /opt/kelvin-operator/kelvin-operator.jar || exit 0; \
    KUBERNETES_MASTER=https://127.0.0.1:1 timeout 15 java @/opt/kelvin-operator/jvm.options -Xlog:aot*=error,cds*=error \
      -XX:AOTCacheOutput=/opt/kelvin-operator/kelvin-operator.aot -jar /opt/kelvin-operator/kelvin-operator.jar >/tmp/log 2>&1; \
    test -f /opt/kelvin-operator/kelvin-operator.aot || { cat /tmp/log; exit 1; }; rm /tmp/log
USER 65532:65532
EXPOSE 8080
ENTRYPOINT ["java", "@/opt/kelvin-operator/jvm.options", "-XX:AOTCache=/opt/kelvin-operator/kelvin-operator.aot", \
     "-jar", "/opt/kelvin-operator/kelvin-operator.jar"]

# ---- what writes and checks in end-to-end tests
FROM base AS client
COPY --from=build /kelvin/built/kelvin-check/ /opt/kelvin-check/
ENV JDK_JAVA_OPTIONS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m -Dsun.net.inetaddr.ttl=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
ENTRYPOINT ["java", "-jar", "/opt/kelvin-check/kelvin-check.jar"]

# ---- the program of a node
FROM base AS program
LABEL org.opencontainers.image.title="Kelvin" \
      org.opencontainers.image.description="A strongly consistent key-value store that speaks etcd's API"
COPY --from=build /kelvin/built/kelvin/ /opt/kelvin/
USER 0:0
# Another JVM or another collector than this one would start without what this records, and slower. The links are for
# the command line (`kubectl exec POD -- kelvin status`), and for a JVM that is started without java.library.path.
RUN /opt/kelvin/prepare && \
    ln -s /opt/kelvin/kelvin /usr/local/bin/ && \
    ln -s /opt/kelvin/kelvin /usr/local/bin/etcd && \
    ln -s /opt/kelvin/kelvin /usr/local/bin/etcdctl && \
    ln -s /opt/kelvin/kelvin /usr/local/bin/etcdutl && \
    ln -s /opt/kelvin/native/librocksdbjni.so /usr/lib/
USER 65532:65532
ENV ROCKSDB_MUSL_LIBC=false

# ---- in the place of etcd's own image: without an entry point, and with the same user and directory, because compose
# files and manifests name the program, and mount volumes and keys that belong to root
FROM program AS etcd
USER 0:0
# A volume that Docker makes here gets this mode, so that any user can have its data directory in it.
RUN mkdir -m 1777 /var/lib/etcd /etcd-data
WORKDIR /var/lib/etcd
EXPOSE 2379 2380
CMD ["/usr/local/bin/etcd"]

# ---- a node
FROM program AS node
# All that it ever writes to: a volume made here by Docker gets this owner.
COPY --from=build --chown=65532:65532 /kelvin/built/data/ /var/lib/kelvin/
ENV KELVIN_DATA_DIR=/var/lib/kelvin
VOLUME /var/lib/kelvin
EXPOSE 2379 2380 2381
# -XX:Flags is read first: options in JDK_JAVA_OPTIONS win over its memory sizes.
ENTRYPOINT ["java", "@/opt/kelvin/jvm.options", "-XX:Flags=/opt/kelvin/jvm.flags", \
     "-XX:AOTCache=/opt/kelvin/kelvin.aot", "-Djava.library.path=/opt/kelvin/native", \
     "-jar", "/opt/kelvin/kelvin.jar"]
# Alone unless it is told otherwise: `kelvin server --help` says when this option has no effect.
CMD ["server", "--single-node=0.0.0.0"]
