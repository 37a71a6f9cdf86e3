package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.process.CostlyRequests.Kind;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.store.Feed;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A tenant, a user with a prefix and a user without rights send {@link CostlyRequests} to three
 * members. They fall quiet in between, and hang up. A calm client notices no failure.
 */
@Tag("slow")
class FairnessIT {
  private static final long SEED = Long.getLong("kelvin.cost.seed", 1);
  private static final Duration FLOOD = Duration.ofSeconds(Long.getLong("kelvin.cost.seconds", 15));
  private static final String PASSWORD = "pencil";
  private static final String[] OPTIONS = {
    "--root-password=" + PASSWORD, "--bcrypt-cost=4", "--election-timeout=3s"
  };
  private static final List<String> LOUD = List.of("tenant", "user", "stranger");
  private static final int CALLS_PER_MEMBER = 3;
  private static final int LEASE_SECONDS = 5;

  /** After this time, a member gives all to the next client. */
  private static final Duration FORGOTTEN = Duration.ofSeconds(11);

  @TempDir Path dir;
  @AutoClose private LocalCluster cluster;
  private volatile boolean over;
  private final Set<String> served = ConcurrentHashMap.newKeySet();

  private void root(String line) {
    var environment =
        Map.of(
            "KELVIN_ENDPOINTS",
            cluster.nodes.getFirst().clientAddress(),
            "KELVIN_USER",
            "root:" + PASSWORD);
    InProcessCommand.run(environment, 0, line, "");
  }

  private static Channel channel(String user, NodeProcess node) {
    return Logins.with(Logins.token(node, user, PASSWORD), node.kv()).getChannel();
  }

  @Test
  void noClientStopsTheOthers() throws Exception {
    cluster = LocalCluster.start(dir, OPTIONS);
    root("tenant add tenant --prefix tenant/");
    root("user add stranger:" + PASSWORD);
    for (var name : List.of("tenant", "user", "calm")) {
      Stream.of(
              "role add N",
              "role grant-permission N readwrite N/ --prefix",
              "user add N:" + PASSWORD,
              "user grant-role N N")
          .forEach(line -> root(line.replace("N", name)));
    }
    var first = cluster.nodes.getFirst();
    for (var name : List.of("tenant", "user")) {
      new CostlyRequests(new Random(SEED), name + "/")
          .fill(KVGrpc.newBlockingStub(channel(name, first)));
    }
    aLoneClientHangsUp(new Random(SEED));
    var restarted = cluster.nodes.getLast();
    var usual = restart(restarted);

    Duration underFlood;
    var tasks = new ArrayList<Future<?>>();
    try (var threads = Executors.newCachedThreadPool()) {
      try {
        var seeds = new Random(SEED);
        for (var node : cluster.nodes) {
          for (var user : LOUD) {
            var channel = channel(user, node);
            for (int i = 0; i < CALLS_PER_MEMBER; i++) {
              var random = new Random(seeds.nextLong());
              tasks.add(threads.submit(() -> flood(user, channel, random)));
            }
          }
        }
        var calm =
            cluster.nodes.subList(0, 2).stream()
                .map(node -> threads.submit(() -> beCalm(node)))
                .toList();
        tasks.addAll(calm);
        Thread.sleep(FLOOD);
        // A member has processors of its own. Here the flood and the other members would take them,
        // unless it has its own session: Linux then shares them by session, and not by thread.
        restarted.wrapIn(List.of("setsid"));
        underFlood = restart(restarted);
        first.await("each kind was served", Duration.ofMinutes(2), () -> missing().isEmpty());
      } finally {
        over = true;
        System.out.println("never served: " + missing());
      }
    }
    for (var task : tasks) {
      task.get();
    }

    System.out.printf(
        "seed %d: ready after %d ms, and after %d ms under the flood%n",
        SEED, usual.toMillis(), underFlood.toMillis());
    assertTrue(underFlood.compareTo(usual.plusSeconds(5)) <= 0, underFlood + " against " + usual);
    assertEquals(
        List.of(),
        served.stream()
            .filter(kind -> kind.startsWith("stranger") || kind.endsWith("FOR_ROOT"))
            .filter(kind -> !kind.endsWith("USAGE") && !kind.endsWith("LEASE_LIST"))
            .toList());
    assertEquals(
        0,
        MaintenanceGrpc.newBlockingStub(channel("root", first))
            .alarm(AlarmRequest.getDefaultInstance())
            .getAlarmsCount());
    var page = Scrape.of(first.httpAddress(), Logins.token(first, "root", PASSWORD));
    double calmSeconds = page.sum("kelvin_owner_work_seconds_total", "calm");
    assertTrue(
        calmSeconds > 0 && page.sum("kelvin_owner_work_seconds_total", "tenant") > 5 * calmSeconds);
  }

  /** One client has had the members for itself, and has left in the middle of its work. */
  private void aLoneClientHangsUp(Random random) {
    var user = LOUD.get(random.nextInt(2));
    var node = cluster.nodes.get(random.nextInt(cluster.nodes.size()));
    var loud = channel(user, node);
    var calm = KVGrpc.newBlockingStub(channel("calm", node));
    // The last request of another client is only noticed at the next write.
    KVGrpc.newBlockingStub(loud).put(Feed.put(user + "/alone", ""));
    LockSupport.parkNanos(FORGOTTEN.toNanos());
    var requests = new CostlyRequests(random, user + "/");
    var left =
        assertThrows(StatusRuntimeException.class, () -> requests.send(Kind.COUNTS_IN_WRITE, loud));
    assertEquals(Status.Code.DEADLINE_EXCEEDED, left.getStatus().getCode());
    calm.withDeadlineAfter(Duration.ofSeconds(LEASE_SECONDS)).put(Feed.put("calm/first", ""));
    node.await("the end of the work", Duration.ofSeconds(15), () -> isIdle(node));
  }

  private static boolean isIdle(NodeProcess node) {
    var process = ProcessHandle.of(node.pid()).orElseThrow();
    var before = process.info().totalCpuDuration().orElseThrow();
    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
    return process.info().totalCpuDuration().orElseThrow().minus(before).toMillis() < 250;
  }

  /** Those that need no more than the rights to a prefix, and end by themselves. */
  private List<Kind> missing() {
    return EnumSet.complementOf(
            EnumSet.of(Kind.FOR_ROOT, Kind.LEASE_LIST, Kind.LOCK, Kind.COUNTS_IN_WRITE))
        .stream()
        .filter(kind -> !served.contains("tenant " + kind) || !served.contains("user " + kind))
        .toList();
  }

  private static Duration restart(NodeProcess node) throws InterruptedException {
    node.kill();
    long begun = System.nanoTime();
    node.start(OPTIONS).awaitReady();
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  private void flood(String user, Channel channel, Random random) {
    var requests = new CostlyRequests(random, user.equals("stranger") ? "user/" : user + "/");
    var kinds = List.of(Kind.values());
    while (!over) {
      var kind = kinds.get(random.nextInt(kinds.size()));
      if (random.nextInt(20) == 0) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(3000)));
      }
      try {
        requests.send(
            kind, random.nextInt(5) == 0 ? hangingUp(channel, random.nextInt(300)) : channel);
        served.add(user + " " + kind);
      } catch (StatusRuntimeException e) {
        assertNotEquals(Status.Code.INTERNAL, e.getStatus().getCode(), () -> kind + ": " + e);
        // Otherwise this process would spend the machine on calls to the member that is down.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
    }
  }

  private static Channel hangingUp(Channel channel, int afterMillis) {
    return ClientInterceptors.intercept(
        channel,
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withDeadlineAfter(Duration.ofMillis(afterMillis)));
          }
        });
  }

  /** Puts, reads and lists its keys, and keeps a short lease alive. */
  private void beCalm(NodeProcess node) {
    var channel = channel("calm", node);
    var kv = KVGrpc.newBlockingStub(channel);
    long lease =
        LeaseGrpc.newBlockingStub(channel).leaseGrant(Feed.grant(0, LEASE_SECONDS)).getID();
    var renewals = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
    var key = "calm/" + node.name;
    long slowestNanos = 0;
    for (int i = 0; !over; i++) {
      long begun = System.nanoTime();
      var patient = kv.withDeadlineAfter(Duration.ofSeconds(LEASE_SECONDS));
      patient.put(Feed.put(key, "v" + i, lease));
      assertEquals(
          "v" + i, patient.range(Feed.range(key, key + "0")).getKvs(0).getValue().toStringUtf8());
      assertDoesNotThrow(
          () -> {
            renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            assertEquals(LEASE_SECONDS, renewals.read().getTTL());
          });
      slowestNanos = Math.max(slowestNanos, System.nanoTime() - begun);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
    renewals.cancel("done", null);
    System.out.printf(
        "calm at %s: the slowest put, list and renewal took %d ms%n",
        node.name, slowestNanos / 1_000_000);
  }
}
