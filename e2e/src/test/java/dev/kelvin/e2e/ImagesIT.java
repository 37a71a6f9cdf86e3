package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The node's image in Docker alone, as people first meet it. */
@Tag(Kubernetes.BEFORE_SHARED)
class ImagesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String NAME = "kelvin-e2e";

  private final Shell shell = new Shell(Path.of("/dev/null"));

  @AfterEach
  void remove() {
    shell.run(
        "docker rm --force --volumes %s %1$s-n1 %1$s-n2 %1$s-n3; docker network rm %1$s; docker volume rm --force %1$s"
            .formatted(NAME));
  }

  /** Starts an open node without any other option but its volume and port. */
  private void runNode(String image) {
    shell.run(
        "docker run --detach --name %s --env KELVIN_OPEN=true --publish 127.0.0.1::2379 --volume %1$s:/var/lib/kelvin %s"
            .formatted(NAME, image));
  }

  private String etcdctl(String command) {
    var address = "$(docker port %s 2379)".formatted(NAME);
    return Await.until(
            command,
            PATIENCE,
            () -> shell.attempt("etcdctl --endpoints %s %s".formatted(address, command)),
            said -> said.exit() == 0)
        .output();
  }

  @Test
  void aNodeWithoutOptionsServesAndGoesOnWithItsVolume() {
    runNode(Kubernetes.image("node"));
    assertEquals("OK\n", etcdctl("put greeting hello"));
    shell.run("docker rm --force " + NAME);
    runNode(Kubernetes.image("node"));
    assertEquals("hello\n", etcdctl("get greeting --print-value-only"));
    assertEquals(
        "greeting\nhello\n", shell.run("docker exec %s kelvin get greeting".formatted(NAME)));
  }

  /** The command lines of jetcd-test and of Testcontainers for Go, and one with a full path. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcd --name n1 --advertise-client-urls http://0.0.0.0:2379 --listen-client-urls"
            + " http://0.0.0.0:2379 --data-dir /tmp/etcd-data",
        "etcd --name=default --listen-client-urls=http://0.0.0.0:2379"
            + " --advertise-client-urls=http://0.0.0.0:2379 --data-dir=/data.etcd",
        "/usr/local/bin/etcd --listen-client-urls=http://0.0.0.0:2379"
      })
  void anotherImageNameRunsCommandLinesThatWereWrittenForEtcd(String command) {
    shell.run(
        "docker run --detach --name %s --env ETCD_LOGGER=zap --publish 127.0.0.1::2379 %s %s"
            .formatted(NAME, Kubernetes.image("etcd"), command));
    Await.until(
        "healthy on the client port",
        PATIENCE,
        () -> shell.attempt("curl -fs http://$(docker port %s 2379)/health".formatted(NAME)),
        said -> said.output().equals("{\"health\":\"true\",\"reason\":\"\"}"));
    // What compose files run as a health check.
    shell.run("docker exec %s etcdctl endpoint health --cluster".formatted(NAME));
    assertEquals("OK\n", etcdctl("put greeting hello"));
  }

  @Test
  void theImageForEtcdNeedsOnlyItsVolumeAndNoCertainUser() {
    for (var expected : List.of("", "hello\n")) {
      shell.run(
          """
          docker rm --force %1$s; docker run --detach --name %1$s --publish 127.0.0.1::2379 --read-only \
            --user 54321:54321 --cap-drop ALL --volume %1$s:/var/lib/etcd %2$s \
            etcd --listen-client-urls=http://0.0.0.0:2379
          """
              .formatted(NAME, Kubernetes.image("etcd")));
      assertEquals(expected, etcdctl("get greeting --print-value-only"));
      assertEquals("OK\n", shell.run("docker exec %s etcdctl put greeting hello".formatted(NAME)));
    }
    assertEquals(
        "etcd\netcd\n700\n",
        shell.run(
            "docker exec %s sh -c 'cat /proc/1/comm; xargs -0 -n 1 </proc/1/cmdline | head -n 1; stat -c %%a default.etcd'"
                .formatted(NAME)));
    shell.run(
        "docker exec %s sh -c 'etcdctl snapshot save s.db && etcdutl hashkv s.db && etcdctl check datascale'"
            .formatted(NAME));
  }

  @Test
  void threeContainersThatWereWrittenForEtcdFormACluster() {
    shell.run("docker network create " + NAME);
    var endpoints = new ArrayList<String>();
    for (var name : List.of("n3", "n2", "n1")) {
      shell.run(
          """
          docker run --detach --name %1$s-%2$s --network %1$s --network-alias %2$s \
            --publish 127.0.0.1::2379 %3$s \
            etcd --name=%2$s --initial-advertise-peer-urls=http://%2$s:2380 \
            --advertise-client-urls=http://%2$s:2379 --listen-peer-urls=http://0.0.0.0:2380 \
            --listen-client-urls=http://0.0.0.0:2379 --initial-cluster-state=new \
            --initial-cluster=n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380 \
            --initial-cluster-token=token
          """
              .formatted(NAME, name, Kubernetes.image("etcd")));
      endpoints.add("$(docker port %s-%s 2379)".formatted(NAME, name));
    }
    var etcdctl = "etcdctl --endpoints %s ".formatted(String.join(",", endpoints));
    awaitMembers(etcdctl);
    shell.run(etcdctl + "put greeting hello");
  }

  /** Of the last commit, with nothing built before. */
  @Test
  @Tag("release")
  void dockerBuildsTheImageFromTheUrlOfARepository(@TempDir Path directory) throws Exception {
    shell.run("git clone --quiet --bare . %s/kelvin.git".formatted(directory));
    shell.run("git -C %s/kelvin.git branch --force released HEAD".formatted(directory));
    int port = freePort();
    var url = "git://127.0.0.1:%d/kelvin.git".formatted(port);
    try (var _ =
        shell.start(
            "git daemon --listen=127.0.0.1 --port=%d --export-all --base-path=%s"
                .formatted(port, directory))) {
      Await.until(
          "the repository is served",
          PATIENCE,
          () -> shell.attempt("git ls-remote " + url).exit(),
          exit -> exit == 0);
      // Maven begins without any library there.
      shell.run("docker build --tag %s %s#released".formatted(NAME, url), Duration.ofMinutes(30));
    }
    runNode(NAME);
    assertEquals("OK\n", etcdctl("put greeting hello"));
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Test
  void composeRunsThreeNodesOfWhichOneMayBeLostWithItsVolume() {
    var compose =
        shell
                .run(
                    "docker compose version >/dev/null 2>&1 && echo docker compose || echo"
                        + " docker-compose")
                .strip()
            + " --project-name "
            + NAME;
    var all = "etcdctl --endpoints 127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379 ";
    try {
      shell.run(compose + " up --detach");
      awaitMembers(all);
      shell.run(all + "put greeting hello");

      shell.run(compose + " kill n2");
      shell.run(all + "put greeting again");
      shell.run(compose + " up --detach");
      awaitMembers(all);

      // The one that the cluster was created from, which must not create another one.
      shell.run(compose + " rm --stop --force n1");
      shell.run("docker volume rm %s_n1".formatted(NAME));
      var others = "etcdctl --endpoints 127.0.0.1:22379,127.0.0.1:32379 ";
      shell.run(
          others + "member remove $(%smember list | grep n1 | cut -d , -f 1)".formatted(others));
      shell.run(compose + " up --detach");
      awaitMembers(all);
      assertEquals(
          "again\n",
          shell.run("etcdctl --endpoints 127.0.0.1:2379 get greeting --print-value-only"));
    } finally {
      shell.run(compose + " down --volumes");
    }
  }

  /** Three voters that answer. */
  private void awaitMembers(String etcdctl) {
    Await.until(
        "three healthy members",
        PATIENCE,
        () -> shell.attempt(etcdctl + "endpoint health && " + etcdctl + "member list"),
        said ->
            said.exit() == 0
                && said.output().lines().filter(l -> l.endsWith(", false")).count() == 3);
  }
}
