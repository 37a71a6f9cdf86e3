package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.store.Feed;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.KeepAliveClient;
import dev.kelvin.testing.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Go's client loses a lock in different ways, and the log and the history tell which. */
@NullMarked
@Tag("slow")
class LostLeasesIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir static Path dir;
  private static LocalCluster cluster;

  @BeforeAll
  static void start() {
    Tools.assumeOnPath("etcdctl");
    cluster = LocalCluster.start(dir);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** A client that holds a lock at one member. */
  private record Lock(Etcdctl.Running client, String key, NodeProcess member)
      implements AutoCloseable {
    static Lock take(String name, int ttlSeconds) throws IOException, InterruptedException {
      var leader = cluster.leader();
      var follower =
          cluster.nodes.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
      double renewals = Scrape.of(leader).sum("etcd_debugging_lease_renewed_total");
      var client = new Etcdctl(follower.clientAddress()).start("lock", "--ttl=" + ttlSeconds, name);
      var lock = new Lock(client, client.line(), follower);
      leader.await(
          "two renewals",
          LIMIT,
          () -> Scrape.of(leader).sum("etcd_debugging_lease_renewed_total") > renewals + 1);
      return lock;
    }

    String lease() {
      return Strings.padStart(key.substring(key.indexOf('/') + 1), 16, '0');
    }

    private List<String> logged() {
      return cluster.nodes.stream()
          .flatMap(node -> node.output().lines())
          .filter(line -> line.contains("lease " + lease()))
          .toList();
    }

    /** Checks the one line in the log, and the same words in the key's history. */
    void assertLost(String why) {
      member.await("the expiry is logged", LIMIT, () -> !logged().isEmpty());
      var line = Iterables.getOnlyElement(logged());
      assertTrue(
          line.matches(
              ".* at 127.0.0.1:\\d+ on member %s expired: %s.* last renewed .*"
                  .formatted(member.name, why)),
          line);
      var history = KelvinCommand.of(cluster.leader()).ok("history", key);
      assertTrue(history.contains(line.substring(line.indexOf("lease " + lease()))), history);
    }

    @Override
    public void close() {
      client.process.destroyForcibly();
    }
  }

  private static void run(String command) {
    Finished.run(new ProcessBuilder("sh", "-c", command)).ok();
  }

  @Test
  void aPausedClientIsShownAsLateAndThenExplained() throws Exception {
    try (var lock = Lock.take("paused", 30)) {
      run("kill -STOP " + lock.client.process.pid());

      lock.member.await(
          "it is overdue", LIMIT, () -> Scrape.of(lock.member).sum("kelvin_leases_overdue") == 1);
      var top = KelvinCommand.of(cluster.leader()).ok("top");
      assertTrue(
          top.lines()
              .anyMatch(
                  line ->
                      line.matches(
                          lock.lease() + " +30 s .* overdue +" + lock.member.name + " .*")),
          top);
      lock.assertLost("the client was paused");
      assertEquals(
          1, Scrape.of(cluster.leader()).sum("kelvin_lease_expiries_total", "client_paused"));
    }
  }

  @Test
  void aCutLink() throws Exception {
    Tools.assumeOnPath("iptables");
    Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "iptables needs root");
    try (var lock = Lock.take("cut", 6)) {
      var rules =
          "for end in sport dport; do iptables -w %s INPUT -i lo -p tcp --$end "
              + lock.member.place.clientPort()
              + " -j DROP; done";
      run(rules.formatted("-I"));
      try {
        lock.member.await("the expiry is logged", LIMIT, () -> !lock.logged().isEmpty());
      } finally {
        lock.client.process.destroyForcibly();
        run(rules.formatted("-D"));
      }
      lock.assertLost("the link to the client was cut");
    }
  }

  @Test
  void aClientThatStopsRenewingManyLeasesHasOneReasonForAll() throws Exception {
    var leader = cluster.leader();
    try (var renewals = new KeepAliveClient(cluster.nodes.getFirst().clientAddress(), false)) {
      for (int i = 0; i < 300; i++) {
        renewals.renew(cluster.nodes.getLast().leases().leaseGrant(Feed.grant(0, 15)).getID());
      }

      leader.await(
          "all have expired",
          LIMIT,
          () -> Scrape.of(leader).sum("kelvin_lease_expiries_total", "stopped_renewing") == 300);
    }
  }

  @Test
  void aKilledClient() throws Exception {
    try (var lock = Lock.take("killed", 6)) {
      lock.client.process.destroyForcibly();

      lock.assertLost("the connection was closed");
    }
  }

  @Test
  void aClusterWithoutALeader() throws Exception {
    try (var lock = Lock.take("leaderless", 6)) {
      var others = cluster.nodes.stream().filter(node -> !node.equals(lock.member)).toList();
      for (var node : others) {
        node.kill();
      }
      lock.member.await("the client gives up", LIMIT, () -> !lock.client.process.isAlive());
      others.forEach(node -> node.start());
      others.forEach(NodeProcess::awaitReady);

      lock.assertLost("the cluster had no leader");
    }
  }
}
