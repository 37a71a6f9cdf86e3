package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.MountableFile;

/** Two control planes of Kubernetes, which share three Kelvin nodes as tenants. */
@Tag(Kubernetes.BEFORE_SHARED)
class TenantApiServersIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final List<String> URLS =
      IntStream.range(0, 3).mapToObj("https://kelvin-%d:2379"::formatted).toList();
  private static final String AS_ROOT =
      " --endpoints=https://kelvin-0:2379 --cacert=/tls/ca.crt --cert=/tls/root.crt --key=/tls/root.key";

  @TempDir Path dir;
  @AutoClose private final Network network = Network.newNetwork();
  private final Shell shell = new Shell(Path.of("/dev/null"));
  private Members members;

  private String kelvin(String arguments) {
    return members.kelvin(0, arguments + AS_ROOT);
  }

  private void certify(String name, String options) {
    shell.run(
        "cd '%s' && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=%s -keyout %2$s.key -out %2$s.crt %s"
            .formatted(dir, name, options));
  }

  /**
   * Makes a certificate, and returns all files that its owner needs, by their paths in a container.
   */
  private Map<String, Path> files(String name) {
    certify(
        name,
        "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:"
            + name);
    return Stream.of("ca.crt", name + ".crt", name + ".key")
        .collect(Collectors.toMap(file -> "/tls/" + file, dir::resolve));
  }

  private void lock(String name, GenericContainer<?> node) {
    for (var owner : List.of(name, "root")) {
      files(owner)
          .forEach(
              (path, file) ->
                  node.withCopyToContainer(MountableFile.forHostPath(file, 0444), path));
    }
    node.withEnv("KELVIN_CERT_FILE", "/tls/" + name + ".crt")
        .withEnv("KELVIN_KEY_FILE", "/tls/" + name + ".key")
        .withEnv("KELVIN_TRUSTED_CA_FILE", "/tls/ca.crt")
        .withEnv("KELVIN_CLIENT_CERT_AUTH", "true")
        .withEnv("KELVIN_PEER_OPEN", "true")
        .withEnv("KELVIN_MEMORY", "768MiB");
  }

  private void addTenant(String name) {
    Stream.of(
            "tenant add N --prefix /N/ --max-bytes 24MiB",
            "role add N",
            "role grant-permission N readwrite /N/ --prefix",
            "role grant-permission N read compact_rev_key",
            "user add N --no-password",
            "user grant-role N N")
        .forEach(line -> kelvin(line.replace("N", name)));
  }

  private ControlPlane controlPlane(String name) throws IOException {
    return new ControlPlane(
        network,
        URLS,
        Duration.ZERO,
        List.of(
            "--etcd-prefix=/" + name,
            "--etcd-cafile=/tls/ca.crt",
            "--etcd-certfile=/tls/" + name + ".crt",
            "--etcd-keyfile=/tls/" + name + ".key"),
        files(name));
  }

  @Test
  void oneFloodsIsRefusedCleansUpAndIsRestoredWhileTheOtherNoticesNothing() throws Exception {
    Assumptions.assumeTrue(
        DockerClientFactory.instance().isDockerAvailable(), "starts its programs in Docker");
    certify("ca", "");
    try (var started = Members.ofKelvin(network, "https", this::lock)) {
      members = started;
      kelvin("user add root --no-password");
      kelvin("auth enable");
      addTenant("loud");
      addTenant("calm");
      try (var calm = controlPlane("calm");
          var threads = Executors.newSingleThreadExecutor()) {
        var stop = new AtomicBoolean();
        var other = threads.submit(() -> work(calm.kubernetes().client(), stop));
        try {
          String moment;
          try (var loud = controlPlane("loud")) {
            moment = flood(loud.kubernetes().client());
          }
          restore(moment);
        } finally {
          stop.set(true);
        }
        int objects = other.get();
        assertEquals(
            objects + "\n", kelvin("get /calm/configmaps/default/calm- --prefix --count-only"));
      }
    }
  }

  /** Writes, lists and watches the lease of its controllers. Returns the number of its objects. */
  private static int work(KubernetesClient client, AtomicBoolean stop) {
    // Without retries, each failure shows.
    try (var strict =
        new KubernetesClientBuilder()
            .withConfig(
                new ConfigBuilder(client.getConfiguration())
                    .withRequestRetryBackoffLimit(0)
                    .build())
            .build()) {
      var leadership =
          strict.leases().inNamespace("kube-system").withName("kube-controller-manager");
      Await.until(
          "its controllers have a leader",
          PATIENCE,
          () -> leadership.get() != null,
          found -> found);
      int objects = 0;
      while (!stop.get()) {
        strict.resource(ApiServerIT.configMap("default", "calm-" + objects++)).create();
        assertEquals(objects, names(strict, "calm-").size());
        var lease = leadership.get().getSpec();
        var age = Duration.between(lease.getRenewTime().toInstant(), Instant.now());
        assertTrue(age.toSeconds() < 10 && lease.getLeaseTransitions() == 0, lease::toString);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
      return objects;
    }
  }

  private static List<String> names(KubernetesClient client, String prefix) {
    return client.configMaps().inNamespace("default").list().getItems().stream()
        .map(object -> object.getMetadata().getName())
        .filter(name -> name.startsWith(prefix))
        .toList();
  }

  private static ConfigMap large(String name) {
    return ApiServerIT.configMap("default", name)
        .edit()
        .addToData("text", "x".repeat(900_000))
        .build();
  }

  /** Returns the revision at which the tenant had only its first object. */
  private static String flood(KubernetesClient client) {
    var maps = client.configMaps().inNamespace("default");
    var moment = client.resource(large("loud-early")).create().getMetadata().getResourceVersion();
    var refusals = new ConcurrentLinkedQueue<String>();
    try (var strict =
        new KubernetesClientBuilder()
            .withConfig(
                new ConfigBuilder(client.getConfiguration())
                    .withRequestRetryBackoffLimit(0)
                    .withRequestTimeout((int) PATIENCE.toMillis())
                    .build())
            .build()) {
      Parallel.run(
          12,
          48,
          i -> {
            try {
              strict.resource(large("loud-" + i)).create();
            } catch (KubernetesClientException e) {
              refusals.add(e.getMessage());
            }
            if (i % 4 == 0) {
              assertFalse(names(strict, "loud-").isEmpty());
            }
          });
    }
    assertFalse(refusals.isEmpty());
    refusals.forEach(text -> assertTrue(text.contains("tenant loud is full"), text));

    maps.withName("loud-early").delete();
    client.resource(large("loud-late")).create();

    return moment;
  }

  private void restore(String moment) throws IOException {
    var before = kelvin("get /calm/configmaps/default/calm-0 -w json");
    kelvin("undo --prefix /loud/ --yes --at " + moment);
    try (var loud = controlPlane("loud")) {
      assertEquals(List.of("loud-early"), names(loud.kubernetes().client(), "loud-"));
    }
    var after = kelvin("get /calm/configmaps/default/calm-0 -w json");
    assertEquals(before.substring(before.indexOf("kvs")), after.substring(after.indexOf("kvs")));
  }
}
