package dev.kelvin.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All disks take longer for a write than an election, as on a machine that is overloaded. */
@Tag("beside-others")
@Tag("slow")
class SlowDisksSimulationTest {
  private static final int CLUSTERS = 30;
  private static final long WRITE = 1200 * Scheduler.MILLISECOND;
  private static final long TIME = 120 * Scheduler.SECOND;

  @Test
  void slowDisksCauseFewElections() {
    long elections = 0;
    for (int seed = 1; seed <= CLUSTERS; seed++) {
      elections += elections(seed);
    }
    // Some are due to writes that take many times as long as most; and who is slow all of a sudden
    // hands over. If every write of such disks counted as one that hangs there were 30 a cluster.
    assertTrue(elections < 10 * CLUSTERS, elections + " elections");
  }

  private static long elections(long seed) {
    var simulation = new Simulation(seed, Sabotage.NONE, null);
    var world = simulation.world();
    try {
      simulation.foundCluster(3);
      long before = world.leader().status().term();
      world.machines().forEach(machine -> machine.slowDisk(WRITE));
      var scheduler = world.scheduler();
      long end = scheduler.now() + TIME;
      while (scheduler.now() < end) {
        HangingDiskSimulationTest.put(simulation, world.machines().getFirst(), "key");
      }
      return world.machines().stream().mapToLong(m -> m.status().term()).max().orElseThrow()
          - before;
    } finally {
      world.close();
    }
  }
}
