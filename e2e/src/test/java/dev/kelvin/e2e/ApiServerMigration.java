package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.testcontainers.containers.Network;

/**
 * The objects of a Kubernetes API server move from etcd to Kelvin while a client writes, and back.
 */
final class ApiServerMigration {
  private static final int OBJECTS = Integer.getInteger("kelvin.migration.objects", 2000);
  static final Duration COMPACTION = Duration.ofSeconds(10);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** The resource version with which each object was acknowledged. */
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

  private final AtomicInteger names = new AtomicInteger();
  private final Shell shell = new Shell(Path.of("/dev/null"));

  private final Network network;

  ApiServerMigration(Network network) {
    this.network = network;
  }

  /** Moves the objects on to a new etcd, and checks them there. */
  void backToEtcd(Members kelvin, Path snapshot) throws IOException {
    shell.run(
        "etcdctl --endpoints %s snapshot save '%s'"
            .formatted(kelvin.endpoints().replaceFirst(",.*", ""), snapshot));
    try (var etcd = Members.ofEtcd(network, shell, snapshot);
        var plane = new ControlPlane(network, etcd.urls(), COMPACTION)) {
      checkAndWrite(plane.kubernetes().client());
    }
  }

  /** Fills a new etcd through an API server, and moves its objects to Kelvin. */
  void toKelvin(Members kelvin) throws Exception {
    try (var etcd = Members.ofEtcd(network);
        var plane = new ControlPlane(network, etcd.urls(), COMPACTION)) {
      var client = plane.kubernetes().client();
      Parallel.run(16, OBJECTS, _ -> create(client));
      var migrate =
          "bin/kelvin migrate %%s --timeout 20s --endpoints %s --from %s"
              .formatted(kelvin.endpoints(), etcd.endpoints());
      var writer =
          CompletableFuture.runAsync(
              () -> {
                while (true) {
                  create(client);
                }
              },
              Thread.ofPlatform().daemon()::start);
      try (var _ = shell.start(migrate.formatted("follow"))) {
        var later = "/registry/configmaps/default/object-" + (names.get() + 1000);
        Await.until(
            "Kelvin follows",
            PATIENCE,
            () -> kelvin.attempt(shell, "get --keys-only " + later).output(),
            keys -> keys.contains(later));
        assertFalse(writer.isDone(), writer::toString);
        System.out.print(shell.run(migrate.formatted("cutover")));
      }
      var refusal = assertThrows(ExecutionException.class, () -> writer.get(2, TimeUnit.MINUTES));
      assertTrue(refusal.getMessage().contains("corrupt cluster"), refusal::toString);
    }
  }

  /** No acknowledged write is lost, the resource versions stay, and new ones are higher. */
  void checkAndWrite(KubernetesClient client) {
    var lost = new HashMap<>(acknowledged);
    client
        .configMaps()
        .inNamespace("default")
        .list()
        .getItems()
        .forEach(
            object ->
                lost.remove(
                    object.getMetadata().getName(), object.getMetadata().getResourceVersion()));
    assertEquals(Map.of(), lost);
    long highest = acknowledged.values().stream().mapToLong(Long::parseLong).max().orElseThrow();
    Parallel.run(8, 200, _ -> assertTrue(create(client) > highest));
  }

  /** Returns the resource version. */
  private long create(KubernetesClient client) {
    var made =
        client
            .resource(ApiServerIT.configMap("default", "object-" + names.incrementAndGet()))
            .create()
            .getMetadata();
    acknowledged.put(made.getName(), made.getResourceVersion());
    return Long.parseLong(made.getResourceVersion());
  }
}
