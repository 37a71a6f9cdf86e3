package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.NamespaceableResource;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Network;

/** A Kubernetes API server finds its store under one name, which moves between two clusters. */
@NullMarked
@Tag(Kubernetes.BEFORE_SHARED)
class ApiServerStandbyIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String TARGET = "file:///target";

  @TempDir Path dir;
  @AutoClose private final Network network = Network.newNetwork();
  private final Shell shell = new Shell(Path.of("/dev/null"));

  /** A cluster of one member, whose container also runs its agents. */
  private final class Site implements AutoCloseable {
    private final String id;

    Site(String options) {
      id =
          shell
              .run(
                  "docker run -d --network %s %s -v '%s':/target %s server --open --listen-client=0.0.0.0:2379 --advertise-client=http://store:2379"
                      .formatted(network.getId(), options, dir, Kubernetes.image("node")))
              .strip();
      // Not by an option, with which the container could not be started again.
      awaitSuccess("admin bootstrap");
    }

    void awaitSuccess(String arguments) {
      var command = "docker exec %s kelvin %s".formatted(id, arguments);
      Await.until(command, PATIENCE, () -> shell.attempt(command), said -> said.exit() == 0);
    }

    String kelvin(String arguments) {
      return shell.run("docker exec %s kelvin %s --timeout 30s".formatted(id, arguments));
    }

    void start(String agent) {
      shell.run("docker exec -d %s kelvin %s %s".formatted(id, agent, TARGET));
    }

    void awaitStatus(String text) {
      Await.until(
          "a status with " + text,
          PATIENCE,
          () -> kelvin("standby status --json"),
          said -> said.contains(text));
    }

    /** Breaks the connections of its clients, and has them find the other site. */
    void yieldNameTo(Site other) {
      shell.run("docker kill " + id);
      reconnect("");
      other.reconnect("--alias store");
    }

    private void reconnect(String options) {
      shell.run(
          "docker network disconnect %1$s %2$s && docker network connect %3$s %1$s %2$s"
              .formatted(network.getId(), id, options));
    }

    void restart() {
      shell.run("docker restart " + id);
      awaitSuccess("standby status");
    }

    @Override
    public void close() {
      shell.run(
          "docker exec %1$s sh -c 'rm -rf /target/*'; docker rm --force --volumes %1$s"
              .formatted(id));
    }
  }

  /** The names of the objects that one watch has seen, and its end if it has one. */
  private static final class Seen implements Watcher<ConfigMap> {
    final List<String> names = new CopyOnWriteArrayList<>();

    @Override
    public void eventReceived(Watcher.Action action, ConfigMap object) {
      names.add(object.getMetadata().getName());
    }

    @Override
    public void onClose(WatcherException cause) {
      names.add(cause.toString());
    }
  }

  @Test
  void aWatchGoesOnAfterASwitchoverAndAnInformerListsAnewAfterAFailover() throws Exception {
    Assumptions.assumeTrue(
        DockerClientFactory.instance().isDockerAvailable(), "starts its programs in Docker");
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));
    try (var east = new Site("--network-alias store");
        var west = new Site("");
        var plane = new ControlPlane(network, List.of("http://store:2379"), Duration.ZERO)) {
      var client = plane.kubernetes().client();
      var objects = client.configMaps().inNamespace("default");
      east.start("backup run");
      west.start("standby follow");
      var seen = new Seen();
      var created = new ArrayList<String>();
      try (var _ = objects.watch(seen)) {
        create(client, created, "before");
        west.awaitStatus("lagSeconds");
        var versions = versions(client);

        east.kelvin("standby demote");
        west.kelvin("standby promote " + TARGET);
        east.yieldNameTo(west);
        create(client, created, "after");
        assertEquals(
            versions, Maps.filterKeys(versions(client), name -> name.startsWith("before")));
        Await.until("all events", PATIENCE, () -> seen.names, created::equals);
      }

      west.start("backup run");
      east.restart();
      east.start("standby follow");
      try (var informer = objects.inform()) {
        west.kelvin("put marker value");
        east.awaitSuccess("get marker --consistency=s");
        west.restart();
        create(client, created, "lost");
        Await.until(
            "the informer has all",
            PATIENCE,
            () -> informer.getStore().list().size(),
            size -> size == created.size());

        west.yieldNameTo(east);
        east.kelvin("standby promote --force --yes " + TARGET);
        create(client, created, "last");
        created.removeIf(name -> name.startsWith("lost"));
        var prefix = "/registry/configmaps/default/";
        var stored = east.kelvin("get --keys-only --prefix " + prefix).replace(prefix, "");
        assertEquals(
            Set.copyOf(created),
            stored.lines().filter(line -> !line.isEmpty()).collect(Collectors.toSet()));
        Await.until(
            "the informer agrees with the store",
            PATIENCE,
            () ->
                informer.getStore().list().stream()
                    .map(object -> object.getMetadata().getName())
                    .collect(Collectors.toSet()),
            Set.copyOf(created)::equals);
      }
    }
  }

  /** The API server fails until it has found its store again. */
  private static void create(KubernetesClient client, List<String> created, String prefix) {
    for (int i = 0; i < 20; i++) {
      var object = client.resource(ApiServerIT.configMap("default", prefix + "-" + i));
      Await.until("a write", PATIENCE, () -> exists(object), done -> done);
      created.add(prefix + "-" + i);
    }
  }

  private static boolean exists(NamespaceableResource<ConfigMap> object) {
    try {
      object.create();
      return true;
    } catch (KubernetesClientException e) {
      return e.getCode() == HttpURLConnection.HTTP_CONFLICT;
    }
  }

  /** Each object is read by itself, and so from the store, not from the API server's cache. */
  private static Map<String, String> versions(KubernetesClient client) {
    var objects = client.configMaps().inNamespace("default");
    return objects.list().getItems().stream()
        .map(object -> objects.withName(object.getMetadata().getName()).get().getMetadata())
        .collect(Collectors.toMap(ObjectMeta::getName, ObjectMeta::getResourceVersion));
  }
}
