package dev.kelvin.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.sizing.MemoryShares;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
  /** What the JVM reports for -Xmx256m. */
  private final MemoryPlan plan = MemoryPlan.ofHeap(245 << 20);

  private static Reservation fill(Reservation reservation) {
    for (long bytes = 1 << 30; bytes > 0; ) {
      bytes = reservation.tryGrow(bytes) ? bytes : bytes / 2;
    }
    return reservation;
  }

  @Test
  void inAnyOrderThePoolsAddUpAndEachGetsSomething() {
    var pools = Arrays.asList(Pool.values());
    var random = new Random(1);
    for (int round = 0; round < 50; round++) {
      Collections.shuffle(pools, random);
      var held = new ArrayList<Reservation>();
      pools.forEach(pool -> held.add(fill(plan.pool(pool).reserve())));
      pools.forEach(pool -> held.add(fill(plan.pool(pool).reserveUrgent())));
      assertEquals(plan.plannedBytes(), held.stream().mapToLong(Reservation::bytes).sum());
      assertTrue(held.stream().allMatch(reservation -> reservation.bytes() > 512 << 10));
      held.forEach(Reservation::close);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "REQUESTS, 61",
    "BULK, 61",
    "RESPONSES, 30",
    "WRITES, 61",
    "EVENTS, 30",
    "LEASES, 107",
    "CLIENTS, 107"
  })
  void aPoolAloneHoldsWhatTheSecondReleaseAccepted(Pool pool, long mib) {
    assertTrue(fill(plan.pool(pool).reserve()).bytes() >= mib << 20);
  }

  @Test
  void onlySmallRequestsGetTheReserve() {
    var pool = plan.pool(Pool.REQUESTS);
    fill(pool.reserve());
    assertEquals(16 << 10, fill(pool.reserveSmall()).bytes());
    assertFalse(pool.reserve().admit(1));
    assertEquals(1, pool.refusals());
  }

  @Test
  void oneOversizedRequestGetsAllThatIsIdleButDoesNotWaitForLeases() throws Exception {
    assertTrue(grantsAlone(180 << 20));
    fill(plan.pool(Pool.LEASES).reserve());
    assertFalse(grantsAlone(180 << 20));
    assertTrue(grantsAlone(40 << 20));
  }

  private boolean grantsAlone(long bytes) throws Exception {
    try (var reservation = plan.pool(Pool.BULK).reserve()) {
      var granted = new CompletableFuture<Boolean>();
      reservation.await(bytes, 0, () -> false, granted::complete);
      return granted.get(10, TimeUnit.SECONDS);
    }
  }

  @Test
  void aClosedReservationStaysEmpty() {
    var reservation = fill(plan.pool(Pool.EVENTS).reserveUrgent());
    reservation.close();
    reservation.add(1);
    assertFalse(reservation.admit(1));
    assertEquals(0, reservation.pool().usedBytes() + reservation.pool().refusals());
  }

  @ParameterizedTest
  @CsvSource({
    "512, 65536, 32, 32",
    "16384, 65536, 2016, 256",
    "512, 512, 32, 32",
    "4096, 4096, 96, 64",
    "65536, 65536, 992, 256"
  })
  void cachesFollowTheContainerOrTheMachine(
      long visibleMib, long machineMib, long cacheMib, long memtableMib) {
    var sizes = MemorySizes.of(visibleMib << 20, machineMib << 20);
    assertEquals(cacheMib << 20, sizes.blockCacheBytes());
    assertEquals(memtableMib << 20, sizes.memtableBytes());
  }

  @Test
  void threadsFollowTheCoresThatTheMemoryCanFeed() {
    assertEquals(new ThreadCounts(1, 4, 2), ThreadCounts.of(1, 3L << 30));
    assertEquals(new ThreadCounts(8, 16, 8), ThreadCounts.of(32, 3L << 30));
    assertEquals(new ThreadCounts(2, 4, 2), ThreadCounts.of(32, 192 << 20));
  }

  @ParameterizedTest
  @CsvSource({"512", "4096", "65536"})
  void aJvmTakesTheHeapThatTheOperatorWouldGiveIt(long limitMib) throws IOException {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var jvm =
        new ProcessBuilder(
                java,
                "@../node/src/main/jvm/jvm.options",
                "-XX:MaxRAM=" + limitMib + "m",
                "-XX:+PrintCommandLineFlags",
                "--version")
            .start();
    try (var output = jvm.inputReader()) {
      var flags = output.readAllAsString();
      long heapBytes = new MemoryShares(limitMib << 20).defaultHeapBytes();
      assertTrue(flags.contains("-XX:MaxHeapSize=" + heapBytes + " "), flags);
    }
  }
}
