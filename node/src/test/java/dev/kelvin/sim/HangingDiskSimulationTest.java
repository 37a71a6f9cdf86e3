package dev.kelvin.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's disk stands still for long, and its process goes on; then that of the next. */
class HangingDiskSimulationTest {
  private static final long HANG = 30 * Scheduler.SECOND;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void anotherLeadsWithinTwoSecondsAndNoLeaseOfALivingClientEnds(long seed) {
    var simulation = new Simulation(seed, Sabotage.NONE, null);
    var world = simulation.world();
    try {
      var leasing = new Leasing(world);
      simulation.foundCluster(seed % 2 == 0 ? 3 : 5);
      leasing.start();
      for (int turn = 0; turn < 2; turn++) {
        pass(simulation, 10 * Scheduler.SECOND);
        var hanging = world.leader();
        hanging.hangDisk(true);
        long begin = world.scheduler().now();
        // The others commit the first without it; the next one waits for another leader.
        put(simulation, hanging);
        put(simulation, hanging);
        long took = world.scheduler().now() - begin;
        assertTrue(took < 2 * Scheduler.SECOND, took + " us until puts were answered");
        assertNotSame(hanging, world.leader());
        pass(simulation, HANG);
        var successor = world.leader();
        long term = successor.status().term();
        hanging.hangDisk(false);
        pass(simulation, 5 * Scheduler.SECOND);
        assertEquals(term, successor.status().term(), "its return disturbs nobody");
      }
      assertTrue(leasing.kept() > 0, "leases were kept alive");
      assertEquals(0, leasing.lost(), "leases lost that were kept alive");
      leasing.stop();
      simulation.rest();
    } finally {
      world.close();
    }
  }

  private static void pass(Simulation simulation, long time) {
    var scheduler = simulation.world().scheduler();
    long end = scheduler.now() + time;
    simulation.until("time to pass", () -> scheduler.now() > end);
  }

  /** A client puts a key through any node but the one. */
  private static void put(Simulation simulation, SimNode but) {
    var machines = simulation.world().machines();
    var node = machines.stream().filter(n -> n != but).findFirst().orElseThrow();
    assertTrue(put(simulation, node, "first"));
  }

  /** Returns whether it was done; waits until that is known. */
  static boolean put(Simulation simulation, SimNode node, String key) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    var done = new CompletableFuture<Boolean>();
    node.propose(
        CommandKind.PUT,
        put.toByteArray(),
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            done.complete(true);
          }

          @Override
          public void failed(Replica.Failure failure) {
            done.complete(false);
          }
        });
    simulation.until("an answer", done::isDone);
    return done.join();
  }
}
