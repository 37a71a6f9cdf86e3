package dev.kelvin.e2e;

import static dev.kelvin.e2e.JetcdApplication.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients hold watches, leases and locks while the operator works, in an order that {@code
 * -Dkelvin.applications.seed} draws again. They reach the members through a service.
 */
@NullMarked
@Tag(Kubernetes.BEFORE_SHARED)
class ApplicationsIT {
  @RegisterExtension
  @Order(1)
  static final ThreeNodes NODES = new ThreeNodes();

  @RegisterExtension
  @Order(2)
  static final Scenario SCENARIO = new Scenario(NODES::kubernetes);

  /** A multiple of 20. Three Kubernetes nodes and 300 clients need more than two busy cores. */
  private static final int CLIENTS = Integer.getInteger("kelvin.applications.clients", 40);

  private static final int OTHER_CLIENTS = CLIENTS / 10;
  private static final int GO_CLIENTS = CLIENTS - 2 * OTHER_CLIENTS;
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final Cluster cluster = new Cluster(SCENARIO, "demo");

  @TempDir Path dir;

  @Test
  void noticeNothingOfWhatTheOperatorDoes() throws Exception {
    var program = dir.resolve("crowd");
    NODES
        .kubernetes()
        .shell()
        .run("cd e2e/src/test/go && CGO_ENABLED=0 go build -o '%s'".formatted(program));
    try (var crowd = new Crowd(startCluster(), dir);
        var ticks = Executors.newSingleThreadScheduledExecutor()) {
      var kv = JetcdApplication.connect(crowd).getKVClient();
      Await.until(
          "the cluster answers",
          PATIENCE,
          () -> kv.put(bytes("quiet/setting"), bytes("first")).handle((_, e) -> e == null).join(),
          done -> done);
      var _ =
          ticks.scheduleWithFixedDelay(
              () -> {
                var _ = kv.put(bytes("tick"), bytes("more"));
              },
              0,
              5,
              TimeUnit.SECONDS);
      start(crowd, program, kv);
      var holders = holders(kv);
      awaitCompaction(kv);

      for (var operation : operations()) {
        var took = Stopwatch.start();
        operation.getValue().run();
        cluster.awaitSettled(3);
        System.out.printf("%s: %s, connections %s%n", operation.getKey(), took, connections());
        assertEquals(List.of(), crowd.noticed(), operation.getKey());
        assertEquals(holders, holders(kv), operation.getKey());
      }

      ticks.shutdown();
      kv.put(bytes("tick"), bytes(Crowd.LAST)).join();
      kv.put(bytes("quiet/setting"), bytes(Crowd.LAST)).join();
      Await.until(
          "all watches get the last event",
          PATIENCE,
          crowd::lastEvents,
          count -> count == 2 * CLIENTS);
      assertEquals(List.of(), crowd.noticed());
      assertEquals(holders, holders(kv));
    }
  }

  /** Returns the URL of its node port, and saves the Secret of its application. */
  private URI startCluster() throws IOException {
    NODES.kubernetes().withOperator();
    var host =
        SCENARIO.kubectl(
            "get node %s -o jsonpath='{.status.addresses[?(@.type==\"InternalIP\")].address}'"
                .formatted(ThreeNodes.SERVER));
    cluster.applyWithDefaults(
        "{replicas: 3, storage: {size: 1Gi, storageClassName: %s}, pod: {}, resources: {requests: {cpu: 250m}}, tls: {extraNames: [%s]}, auth: {}, node: {autoCompactionRetention: 1m}, services: {client: {type: NodePort}}}"
            .formatted(ThreeNodes.STORAGE_CLASS, host));
    cluster.awaitSettled(3);
    for (var file : List.of("ca.crt", "tls.crt", "tls.key", "password")) {
      Files.writeString(dir.resolve(file), secret("demo-app", file));
    }
    return URI.create(
        "https://%s:%s"
            .formatted(
                host,
                SCENARIO.kubectl(
                    "get service demo-client -o jsonpath='{.spec.ports[0].nodePort}'")));
  }

  private static String secret(String name, String file) {
    return SCENARIO.kubectl(
        "get secret %s -o go-template='{{index .data \"%s\" | base64decode}}'"
            .formatted(name, file));
  }

  private static void start(Crowd crowd, Path program, KV kv)
      throws IOException, InterruptedException {
    crowd.addGo(program, GO_CLIENTS);
    for (int number = 0; number < OTHER_CLIENTS; number++) {
      JetcdApplication.start(crowd, number);
      GatewayApplication.start(crowd, number);
    }
    Await.until(
        "all clients have come",
        PATIENCE,
        () -> holders(kv).size(),
        size -> size == CLIENTS + CLIENTS / 2);
  }

  /** Returns the key of each client and that of each lock's holder, with their revisions. */
  private static Map<String, Long> holders(KV kv) {
    var first = new TreeMap<String, Long>();
    for (var prefix : List.of("alive/", "lock/")) {
      for (var key :
          kv.get(bytes(prefix), GetOption.builder().isPrefix(true).build()).join().getKvs()) {
        var name = key.getKey().toString(UTF_8).replaceFirst("^(lock/.*)/.*", "$1");
        first.merge(name, key.getCreateRevision(), Math::min);
      }
    }
    return first;
  }

  /** Then the revision of each quiet watch is compacted. */
  private static void awaitCompaction(KV kv) {
    long now = kv.get(bytes("tick")).join().getHeader().getRevision();
    var then = GetOption.builder().withRevision(now + 1).build();
    Await.until(
        "the history is compacted",
        PATIENCE,
        () -> kv.get(bytes("tick"), then).handle((_, e) -> String.valueOf(e)).join(),
        said -> said.contains("compacted"));
  }

  private List<Map.Entry<String, Runnable>> operations() {
    var operations =
        new ArrayList<Map.Entry<String, Runnable>>(
            List.of(
                Map.entry(
                    "restart",
                    () ->
                        cluster.patch(
                            "{\"pod\": {\"annotations\": {\"kubectl.kubernetes.io/restartedAt\": \"now\"}}}")),
                Map.entry(
                    "upgrade",
                    () ->
                        cluster.patch("{\"version\": \"%s\"}".formatted(Kubernetes.OTHER_VERSION))),
                Map.entry("scaling", this::scale),
                Map.entry("new certificates", ApplicationsIT::renewCertificates),
                Map.entry("drain", this::drain),
                Map.entry("new storage class", this::moveVolumes)));
    long seed = Long.getLong("kelvin.applications.seed", new Random().nextLong());
    System.out.println("again with: -Dkelvin.applications.seed=" + seed);
    Collections.shuffle(operations, new Random(seed));
    return operations;
  }

  private void scale() {
    cluster.patch("{\"replicas\": 5}");
    cluster.awaitSettled(5);
    cluster.patch("{\"replicas\": 3}");
  }

  private static void renewCertificates() {
    var old = secret("demo-node-tls", "tls.crt");
    SCENARIO.kubectl("delete secret demo-client-tls");
    Await.until(
        "there are new ones",
        PATIENCE,
        () -> secret("demo-node-tls", "tls.crt"),
        text -> !text.equals(old));
  }

  private void drain() {
    var node =
        cluster.nodes().values().stream()
            .filter(ThreeNodes.AGENTS::contains)
            .findFirst()
            .orElseThrow();
    SCENARIO.kubectl(
        "drain %s --ignore-daemonsets --delete-emptydir-data --timeout=5m".formatted(node));
    SCENARIO.kubectl("uncordon " + node);
    // The status can still be that from before the eviction.
    IntStream.range(0, 3).forEach(ordinal -> cluster.awaitReadyPod("demo-" + ordinal));
  }

  private void moveVolumes() {
    NODES.addStorageClass("other", false);
    cluster.patch("{\"storage\": {\"storageClassName\": \"other\"}}");
    // After scaling, the claims of the removed members remain.
    var claims = "get pvc data-demo-0 data-demo-1 data-demo-2 --ignore-not-found";
    Await.until(
        "all volumes have the new class",
        PATIENCE.multipliedBy(2),
        () -> SCENARIO.kubectl(claims + " -o jsonpath='{.items[*].spec.storageClassName}'"),
        "other other other"::equals);
  }

  private List<Integer> connections() {
    return cluster.pods().keySet().stream().sorted().map(ApplicationsIT::connections).toList();
  }

  private static int connections(String pod) {
    var metrics =
        SCENARIO.kubectl("exec %s -- wget -q -O - http://127.0.0.1:2381/metrics".formatted(pod));
    return Integer.parseInt(metrics.replaceFirst("(?s).*\nkelvin_connections (\\d+).*", "$1"));
  }
}
