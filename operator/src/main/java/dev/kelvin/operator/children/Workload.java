package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.Auth;
import dev.kelvin.operator.crd.Bootstrap;
import dev.kelvin.operator.crd.NodeSettings;
import dev.kelvin.operator.crd.Storage;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Sizes;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.LifecycleBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpecBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Builds the StatefulSet. Its pods comply with the restricted Pod Security Standard, unless the
 * spec says otherwise.
 */
final class Workload {
  private static final String DATA = "/var/lib/kelvin";
  private static final String ROOT_PASSWORD = "KELVIN_ROOT_PASSWORD";
  private static final long USER = 65532;
  private static final int GRACE_SECONDS = 60;

  /**
   * How long a node continues to answer after its pod was told to stop. After this time, no service
   * leads to the pod any more.
   */
  static final int FAREWELL_SECONDS = 5;

  private Workload() {}

  /**
   * Builds the StatefulSet. Its pods start in parallel, because they need each other to become
   * ready. Its update strategy is OnDelete, because the operator decides on the order of a rolling
   * update. It never deletes a volume claim, see {@link Children#owners}.
   */
  static StatefulSet statefulSet(
      Names names, Effective effective, Shape shape, String image, ObjectMeta meta) {
    var set =
        new StatefulSetBuilder()
            .withMetadata(meta)
            .withNewSpec()
            .withReplicas(shape.size())
            .withServiceName(names.peerService())
            .withPodManagementPolicy("Parallel")
            .withNewUpdateStrategy()
            .withType("OnDelete")
            .endUpdateStrategy()
            .withNewPersistentVolumeClaimRetentionPolicy()
            .withWhenScaled("Retain")
            .withWhenDeleted("Retain")
            .endPersistentVolumeClaimRetentionPolicy()
            .withSelector(new LabelSelectorBuilder().withMatchLabels(names.selector()).build())
            .withNewTemplate()
            .withMetadata(
                podMeta(effective)
                    .addToLabels(names.labels())
                    .addToAnnotations(PodTls.annotations(shape.tls()))
                    .addToAnnotations(MemberResources.annotations(effective))
                    .build())
            .withSpec(pod(names, effective, shape, image))
            .endTemplate();
    if (!effective.ephemeral()) {
      set.withVolumeClaimTemplates(claim(names, effective, shape));
    }
    return set.endSpec().build();
  }

  private static PersistentVolumeClaim claim(Names names, Effective effective, Shape shape) {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName(Names.VOLUME)
        .withAnnotations(effective.inheritedMetadata().annotations())
        .addToAnnotations(Children.NO_PRUNING)
        .withLabels(effective.inheritedMetadata().labels())
        .addToLabels(names.labels())
        .endMetadata()
        .withSpec(claimSpec(effective, shape.volumeBytes()))
        .build();
  }

  static PersistentVolumeClaimSpec claimSpec(Effective effective, long bytes) {
    return new PersistentVolumeClaimSpecBuilder()
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(effective.storage().storageClassName())
        .withNewResources()
        .addToRequests("storage", new Quantity(Sizes.quantity(bytes)))
        .endResources()
        .build();
  }

  private static PodSpec pod(Names names, Effective effective, Shape shape, String image) {
    var extras = effective.pod();
    List<Volume> volumes = new ArrayList<>();
    volumes.add(new VolumeBuilder().withName("tmp").withNewEmptyDir().endEmptyDir().build());
    volumes.add(effective.ephemeral() ? ephemeral(effective.storage()) : DiskSize.volume(names));
    volumes.add(MetricsToken.volume(names));
    if (shape.tls() != Mode.OFF) {
      volumes.add(PodTls.volume(names));
    }
    if (PeerToken.isNeeded(shape.tls())) {
      volumes.add(PeerToken.volume(names));
    }
    var restore =
        effective
            .fromBackup()
            .filter(_ -> shape.snapshot())
            .map(from -> BackupTasks.restore(effective, from));
    restore.map(TaskCommand::volumes).ifPresent(volumes::addAll);
    if (shape.snapshot()) {
      effective.fromSnapshot().map(Workload::snapshot).ifPresent(volumes::add);
    }
    volumes.addAll(Objects.requireNonNullElse(extras.volumes(), List.of()));
    return anyPod(names, effective)
        .withAffinity(affinity(names, extras.affinity()))
        .withTopologySpreadConstraints(
            Objects.requireNonNullElseGet(
                extras.topologySpreadConstraints(), () -> List.of(overZones(names))))
        .withInitContainers(extras.initContainers())
        .addAllToInitContainers(
            restore.map(command -> command.container(Names.RESTORE, image, effective)).stream()
                .toList())
        .withContainers(container(names, effective, shape, image))
        .addAllToContainers(Objects.requireNonNullElse(extras.containers(), List.of()))
        .withVolumes(volumes)
        .build();
  }

  /** The settings that the pods of nodes and of tasks share. */
  static PodSpecBuilder anyPod(Names names, Effective effective) {
    var extras = effective.pod();
    return new PodSpecBuilder()
        .withServiceAccountName(
            Objects.requireNonNullElse(extras.serviceAccountName(), names.serviceAccount()))
        .withAutomountServiceAccountToken(false)
        .withEnableServiceLinks(false)
        .withTerminationGracePeriodSeconds((long) grace(effective))
        .withPriorityClassName(extras.priorityClassName())
        .withImagePullSecrets(extras.imagePullSecrets())
        .withNodeSelector(extras.nodeSelector())
        .withTolerations(extras.tolerations())
        .withSecurityContext(
            Objects.requireNonNullElseGet(extras.securityContext(), Workload::unprivileged));
  }

  /** The labels and annotations that the spec has for pods. */
  static ObjectMetaBuilder podMeta(Effective effective) {
    var inherited = effective.inheritedMetadata();
    return new ObjectMetaBuilder()
        .withLabels(inherited.labels())
        .addToLabels(effective.pod().labels())
        .withAnnotations(inherited.annotations())
        .addToAnnotations(effective.pod().annotations());
  }

  private static int grace(Effective effective) {
    return Objects.requireNonNullElse(
        effective.pod().terminationGracePeriodSeconds(), GRACE_SECONDS);
  }

  private static PodSecurityContext unprivileged() {
    return new PodSecurityContextBuilder()
        .withRunAsNonRoot(true)
        .withRunAsUser(USER)
        .withRunAsGroup(USER)
        .withFsGroup(USER)
        .withFsGroupChangePolicy("OnRootMismatch")
        .withNewSeccompProfile()
        .withType("RuntimeDefault")
        .endSeccompProfile()
        .build();
  }

  private static Volume ephemeral(Storage storage) {
    return new VolumeBuilder()
        .withName(Names.VOLUME)
        .withNewEmptyDir()
        .withMedium(storage.ephemeral() == Storage.Ephemeral.Memory ? "Memory" : null)
        .withSizeLimit(new Quantity(storage.size()))
        .endEmptyDir()
        .build();
  }

  /**
   * The volume with the snapshot. Only its mount is read-only. If the volume were read-only too,
   * Kubernetes could not make the files readable for the pod's group.
   */
  private static Volume snapshot(Bootstrap.FromSnapshot from) {
    return new VolumeBuilder()
        .withName(Names.SNAPSHOT)
        .withNewPersistentVolumeClaim()
        .withClaimName(from.claimName())
        .endPersistentVolumeClaim()
        .build();
  }

  /**
   * Places the pods on different Kubernetes nodes where possible. An anti-affinity for pods in the
   * spec replaces this rule. An empty affinity in the spec removes it.
   */
  private static Affinity affinity(Names names, Affinity own) {
    if (own != null && (own.getPodAntiAffinity() != null || own.equals(new Affinity()))) {
      return own;
    }
    return new AffinityBuilder(Objects.requireNonNullElseGet(own, Affinity::new))
        .withNewPodAntiAffinity()
        .addNewPreferredDuringSchedulingIgnoredDuringExecution()
        .withWeight(100)
        .withNewPodAffinityTerm()
        .withTopologyKey("kubernetes.io/hostname")
        .withLabelSelector(new LabelSelectorBuilder().withMatchLabels(names.selector()).build())
        .endPodAffinityTerm()
        .endPreferredDuringSchedulingIgnoredDuringExecution()
        .endPodAntiAffinity()
        .build();
  }

  private static TopologySpreadConstraint overZones(Names names) {
    return new TopologySpreadConstraintBuilder()
        .withMaxSkew(1)
        .withTopologyKey("topology.kubernetes.io/zone")
        .withWhenUnsatisfiable("ScheduleAnyway")
        .withLabelSelector(new LabelSelectorBuilder().withMatchLabels(names.selector()).build())
        .build();
  }

  private static Container container(Names names, Effective effective, Shape shape, String image) {
    return new ContainerBuilder()
        .withName(Names.CONTAINER)
        .withImage(image)
        .withArgs(
            "server",
            "--name=$(POD_NAME)",
            "--data-dir=" + DATA,
            "--listen-client=0.0.0.0:" + Names.CLIENT_PORT,
            "--listen-peer=0.0.0.0:" + Names.PEER_PORT,
            "--listen-http=0.0.0.0:" + Names.HTTP_PORT,
            "--advertise-client=" + url(names, shape.tls(), Names.CLIENT_PORT),
            "--advertise-peer=" + url(names, shape.tls(), Names.PEER_PORT))
        .withEnv(environment(names, effective, shape.tls()))
        .withPorts(ports(effective))
        .withResources(MemberResources.of(effective))
        .withStartupProbe(probe("/livez", 1, 600))
        .withLivenessProbe(probe("/livez", 10, 6))
        .withReadinessProbe(probe("/readyz", 2, 2))
        .withLifecycle(farewell(grace(effective)))
        .withTerminationMessagePolicy("FallbackToLogsOnError")
        .withSecurityContext(containerSecurity(effective))
        .withVolumeMounts(mounts(shape, effective))
        .addAllToVolumeMounts(Objects.requireNonNullElse(effective.pod().volumeMounts(), List.of()))
        .build();
  }

  /**
   * Delays the stop of the node. Kubernetes tells a pod to stop at the same time as it tells the
   * services to remove the pod. The services take longer, and the node answers until then. This is
   * a command, because Kubernetes 1.29 does not enable the sleep action by default.
   */
  private static Lifecycle farewell(int grace) {
    return new LifecycleBuilder()
        .withNewPreStop()
        .withNewExec()
        .withCommand("sleep", Integer.toString(Math.min(FAREWELL_SECONDS, grace / 4)))
        .endExec()
        .endPreStop()
        .build();
  }

  static SecurityContext containerSecurity(Effective effective) {
    return Objects.requireNonNullElseGet(
        effective.pod().containerSecurityContext(), Workload::confined);
  }

  private static SecurityContext confined() {
    return new SecurityContextBuilder()
        .withAllowPrivilegeEscalation(false)
        .withReadOnlyRootFilesystem(true)
        .withNewCapabilities()
        .withDrop("ALL")
        .endCapabilities()
        .build();
  }

  private static List<ContainerPort> ports(Effective effective) {
    List<ContainerPort> ports = new ArrayList<>();
    ports.add(port("client", Names.CLIENT_PORT));
    ports.add(port("peer", Names.PEER_PORT));
    ports.add(port("http", Names.HTTP_PORT));
    OptionalPort.open(effective).forEach(d -> ports.add(port(d.portName, d.port)));
    return ports;
  }

  private static List<VolumeMount> mounts(Shape shape, Effective effective) {
    List<VolumeMount> mounts = new ArrayList<>();
    mounts.add(new VolumeMountBuilder().withName(Names.VOLUME).withMountPath(DATA).build());
    mounts.add(new VolumeMountBuilder().withName("tmp").withMountPath("/tmp").build());
    if (!effective.ephemeral()) {
      mounts.add(DiskSize.mount());
    }
    mounts.add(MetricsToken.mount());
    if (shape.tls() != Mode.OFF) {
      mounts.add(PodTls.mount());
    }
    if (PeerToken.isNeeded(shape.tls())) {
      mounts.add(PeerToken.mount());
    }
    if (shape.snapshot()
        && (effective.fromSnapshot().isPresent() || effective.fromBackup().isPresent())) {
      mounts.add(
          new VolumeMountBuilder()
              .withName(Names.SNAPSHOT)
              .withMountPath(Names.SNAPSHOT_PATH)
              .withReadOnly(true)
              .build());
    }
    return mounts;
  }

  private static String url(Names names, Mode tls, int port) {
    var scheme = tls == Mode.REQUIRED ? "https://" : "http://";
    return scheme + names.host("$(POD_NAME)") + ":" + port;
  }

  private static ContainerPort port(String name, int number) {
    return new ContainerPortBuilder()
        .withName(name)
        .withContainerPort(number)
        .withProtocol("TCP")
        .build();
  }

  private static Probe probe(String path, int period, int failures) {
    return new ProbeBuilder()
        .withNewHttpGet()
        .withPath(path)
        .withPort(new IntOrString("http"))
        .endHttpGet()
        .withPeriodSeconds(period)
        .withFailureThreshold(failures)
        .withTimeoutSeconds(3)
        .build();
  }

  /**
   * The environment variables of the node. Variables from the spec come before the operator's
   * settings. They are left out if the operator sets them too, because server-side apply accepts
   * each name only once.
   */
  private static List<EnvVar> environment(Names names, Effective effective, Mode tls) {
    var settings = settings(effective.node());
    settings.putAll(PodTls.variables(names, tls, effective.clientCertificates()));
    if (PeerToken.isNeeded(tls)) {
      settings.putAll(PeerToken.VARIABLES);
    }
    settings.put("OPTIONAL_KELVIN_WAIT_WHEN_DAMAGED", "true");
    settings.putAll(MetricsToken.VARIABLES);
    OptionalPort.open(effective).forEach(d -> settings.put(d.variable, "0.0.0.0:" + d.port));
    var own = Objects.requireNonNullElse(effective.pod().env(), List.<EnvVar>of());
    var budget = MemoryBudget.of(effective);
    budget.map(MemoryBudget::variables).orElse(Map.of()).entrySet().stream()
        .filter(e -> own.stream().noneMatch(o -> e.getKey().equals(o.getName())))
        .forEach(e -> settings.putIfAbsent(e.getKey(), e.getValue()));
    List<EnvVar> environment = new ArrayList<>();
    environment.add(
        new EnvVarBuilder()
            .withName("POD_NAME")
            .withNewValueFrom()
            .withNewFieldRef()
            .withFieldPath("metadata.name")
            .endFieldRef()
            .endValueFrom()
            .build());
    own.stream()
        .filter(e -> e.getName() == null || !settings.containsKey(e.getName()))
        .filter(e -> !"POD_NAME".equals(e.getName()))
        .map(e -> budget.map(b -> b.completed(e)).orElse(e))
        .forEach(environment::add);
    settings.forEach(
        (name, value) ->
            environment.add(new EnvVarBuilder().withName(name).withValue(value).build()));
    for (var size : DiskSize.variables(names, effective)) {
      environment.removeIf(e -> size.getName().equals(e.getName()));
      environment.add(size);
    }
    if (tls != Mode.OFF && effective.clientCertificates() == ClientCertificates.None) {
      environment.removeIf(e -> ROOT_PASSWORD.equals(e.getName()));
      environment.add(rootPassword(names, effective));
    }
    return environment;
  }

  /**
   * Has a node that asks for no certificates lock the cluster itself, whatever keeps the operator
   * from it. The operator's own Secret comes only after the pods of a new cluster.
   */
  private static EnvVar rootPassword(Names names, Effective effective) {
    var named = effective.auth().map(Auth::rootSecretName);
    return new EnvVarBuilder()
        .withName(ROOT_PASSWORD)
        .withNewValueFrom()
        .withNewSecretKeyRef("password", named.orElse(names.password("root")), named.isEmpty())
        .endValueFrom()
        .build();
  }

  /**
   * The node settings as environment variables. For example, {@code maxTxnOps} becomes {@code
   * KELVIN_MAX_TXN_OPS}.
   */
  private static Map<String, String> settings(NodeSettings node) {
    Map<String, String> settings = new TreeMap<>();
    addSettings("KELVIN_", node, settings);
    return settings;
  }

  private static void addSettings(String prefix, Record group, Map<String, String> settings) {
    for (var component : group.getClass().getRecordComponents()) {
      var name = prefix + component.getName().replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
      switch (value(component, group)) {
        case null -> {}
        case Record inner -> addSettings(name + "_", inner, settings);
        case List<?> prefixes ->
            settings.put(name, String.join(",", prefixes.stream().map(Workload::escaped).toList()));
        case Object value -> settings.put(name, NodeUnits.translate(value.toString()));
      }
    }
  }

  /** Keeps a key from being read as a list or an escape, and from Kubernetes' $(VARIABLE). */
  private static String escaped(Object key) {
    var text = new StringBuilder();
    for (byte b : key.toString().getBytes(StandardCharsets.UTF_8)) {
      boolean plain = b > ' ' && b < 0x7f && ",\\$".indexOf(b) < 0;
      text.append(plain ? Character.toString(b) : "\\x%02x".formatted(b));
    }
    return text.toString();
  }

  private static Object value(RecordComponent component, Record node) {
    try {
      return component.getAccessor().invoke(node);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("a record's accessor is public", e);
    }
  }
}
