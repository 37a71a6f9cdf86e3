package dev.kelvin.backup.command;

import static dev.kelvin.store.model.JournalPositions.isBefore;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two sites switch back and forth while their processes are killed. */
@NullMarked
@Tag("slow")
class SwitchoverIT {
  private static final long FIRST_SEED =
      Long.getLong("kelvin.standby.seed", new Random().nextInt());
  private static final int SEEDS = Integer.getInteger("kelvin.standby.seeds", 1);
  private static final int CHANGES = 15;

  @TempDir Path directory;

  static LongStream seeds() {
    return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aSwitchoverLosesNothingAndAFailoverOpensAStateThatThePrimaryHad(long seed) throws Exception {
    System.out.println("To repeat this run, give -Dkelvin.standby.seed=" + seed);
    var random = new Random(seed);
    var shared = Backup.inDirectory(directory, "");
    try (var east = new Site(shared, 3, "secret");
        var west = new Site(shared, 3, "secret")) {
      var sites = new Sites(random, east, west);
      int failoverRound = 1 + random.nextInt(2);
      for (int round = 0; round < 4; round++) {
        sites.work();
        if (round == failoverRound) {
          sites.failOver();
        } else {
          sites.switchOver();
        }
      }
      sites.checkBackup();
    }
  }

  private static final class Sites {
    private final Random random;
    private final RandomHistory history;
    private Site primary;
    private Site standby;

    Sites(Random random, Site primary, Site standby) throws IOException {
      this.random = random;
      this.primary = primary;
      this.standby = standby;
      history = new RandomHistory(random, primary);
      history.change(primary, CHANGES);
      primary.startWriter();
      standby.startFollower();
      standby.awaitRevision(history.now().revision());
      // It has nothing to do before a promotion.
      standby.startWriter();
    }

    void work() throws Exception {
      for (int i = 0; i < 3; i++) {
        history.change(primary, CHANGES);
        switch (random.nextInt(4)) {
          case 0 -> primary.startWriter();
          case 1 -> standby.startFollower();
          default -> restartMember(random.nextBoolean() ? primary : standby);
        }
      }
    }

    private void restartMember(Site site) throws InterruptedException {
      var node = site.nodes.all.get(random.nextInt(3));
      node.kill();
      node.start();
      site.nodes.all.forEach(NodeProcess::awaitReady);
      // A write on a broken connection would have an unknown outcome.
      site.standing();
    }

    /** A client writes to both sites all the time, and the commands come in any order. */
    void switchOver() throws Exception {
      var stop = new AtomicBoolean();
      long copies = copies(primary);
      try (var threads = Executors.newCachedThreadPool()) {
        var writes = threads.submit(() -> writeToBoth(stop));
        try {
          var early =
              random.nextBoolean() ? threads.submit(() -> standby.promote("--wait=60s")) : null;
          if (random.nextBoolean()) {
            primary.startWriter();
          }
          primary.succeeded(primary.demote());
          standby.succeeded(early == null ? standby.promote() : early.get());
          primary.failed(primary.promote("--wait=1s"), "demote");
        } finally {
          stop.set(true);
        }
        writes.get();
      }
      assertEquals(0, standby.awaitExit("follow"), standby::said);
      swap();
      history.check(primary);
      standby.startFollower();
      history.change(primary, 3);
      awaitStandby();
      assertEquals(copies, copies(standby), standby::said);
    }

    private static long copies(Site site) {
      return site.said().lines().filter(line -> line.contains("copying")).count();
    }

    private boolean writeToBoth(AtomicBoolean stop) {
      boolean switched = false;
      try (var first = primary.clientOf("root", "secret");
          var second = standby.clientOf("root", "secret")) {
        while (!stop.get() || !switched) {
          boolean atSecond = write(second);
          boolean atFirst = write(first);
          switched |= atSecond;
          assertFalse(switched && atFirst, "both clusters have acknowledged a write");
          assertTrue(atSecond || !stop.get() || write(second), "the new primary takes no write");
          LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
      }
      return true;
    }

    private boolean write(Client client) {
      var put = Nodes.putRequest("race", "after " + history.now().revision()).build();
      try {
        history.acknowledged(put, client.call(Method.PUT, put).getHeader().getRevision());
        return true;
      } catch (ServerException e) {
        assertEquals(ApiError.STANDBY.text(), e.getMessage());
        return false;
      }
    }

    private void awaitStandby() {
      var position = primary.standing().position();
      standby.await(
          "caught up",
          () ->
              !isBefore(standby.standing().position(), position)
                  && standby.standing().timelineId() == primary.standing().timelineId());
      history.check(standby);
    }

    void failOver() throws Exception {
      primary.kill("run");
      history.change(primary, CHANGES);
      var lost = Nodes.putRequest("lost", "only the old primary has this").build();
      history.acknowledged(lost, primary.client.call(Method.PUT, lost).getHeader().getRevision());
      if (random.nextBoolean()) {
        standby.kill("follow");
      }

      var result =
          JsonParser.parseString(standby.succeeded(standby.promote("--force", "--yes", "--json")))
              .getAsJsonObject();
      long named = result.getAsJsonObject("failover").get("revision").getAsLong();
      var opened = RandomHistory.read(standby);
      assertEquals(result.get("revision").getAsLong(), opened.revision());
      var had =
          history.states.stream()
              .filter(state -> state.revision() == named && state.keys().equals(opened.keys()))
              .filter(state -> state.compactRevision() == opened.compactRevision())
              .filter(state -> state.leases().equals(opened.leases()))
              .filter(
                  state ->
                      state.users().equals(opened.users())
                          && state.tenants().equals(opened.tenants()))
              .findFirst();
      assertTrue(had.isPresent(), "the primary never had this state at revision " + named);

      primary.startWriter();
      primary.await("fenced", () -> primary.standing().isFenced());
      primary.failed(primary.kelvin("put", "late", "write"), "fenced");
      primary.startFollower();
      primary.awaitReason("Fenced");
      assertTrue(primary.standing().progress().getMessage().contains("--at " + named));
      history.check(primary);
      assertTrue(
          primary.succeeded(primary.kelvin("export", "--prefix", "lost")).contains("only the old"));

      swap();
      history.restart(had.get(), opened.revision());
      history.check(primary);
      standby.startFollower("--timeline=" + primary.standing().timeline());
      awaitStandby();
    }

    private void swap() {
      var old = primary;
      primary = standby;
      standby = old;
    }

    /** A switchover neither breaks the timeline nor makes it ambiguous. */
    void checkBackup() throws IOException {
      var listed = primary.backup.run("list", "--timeline=" + primary.standing().timeline()).out();
      assertFalse(listed.contains("GAP"), listed);
      primary.backup.ok("verify");
      assertEquals(
          Set.copyOf(history.now().keys().values()),
          Set.copyOf(primary.backup.restore("--copy").keys()));
    }
  }
}
