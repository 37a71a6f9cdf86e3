package dev.kelvin.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.space.ModelDisks.Disk;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Volumes from 128 MiB to 1 TiB, with random mixes of live data, history and foreign files. */
@NullMarked
class DiskRuleSimulationTest {
  private static final int PHASES = 25;

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("kelvin.disk.seeds", 14));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theRuleKeepsItsPromises(long seed) {
    new Run(seed, true).run();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void foreignFilesOnAMinorityChangeNoCompaction(long seed) {
    var crowded = new Run(seed, false);
    var disks = crowded.model.disks;
    disks.stream()
        .skip(disks.size() / 2 + 1)
        .forEach(disk -> disk.foreignBytes += new Random(seed).nextLong(disk.spaceBytes()));

    assertEquals(new Run(seed, false).run(), crowded.run());
  }

  private static final class Run {
    final ModelDisks model;
    private final Random random;
    private final long volumeBytes;
    private final boolean disturbed;

    /** Unless it is disturbed, foreign files stay as they are, and no member falls behind. */
    Run(long seed, boolean disturbed) {
      this.disturbed = disturbed;
      random = new Random(seed * 7919);
      volumeBytes = (128L << 20) << (seed % 14);
      model =
          new ModelDisks(
              LongStream.generate(() -> volumeBytes).limit(1 + 2 * (seed % 3)).toArray());
      model.reclaimTicks = 1 + random.nextInt(25);
      addForeignFiles();
    }

    List<Long> run() {
      for (int phase = 0; phase < PHASES; phase++) {
        switch (random.nextInt(9)) {
          case 0 -> write(0);
          case 1, 2, 3 -> write(random.nextDouble(0.8, 1.1));
          case 4 -> model.delete((long) (model.liveBytes * random.nextDouble()));
          case 5 -> model.nowMillis += random.nextLong(2 * DiskRule.RECENT_MILLIS);
          case 6 -> pinAndWrite();
          case 7 -> disturb(this::addForeignFiles);
          default -> disturb(this::catchUp);
        }
        settle();
      }
      return model.compactions;
    }

    private void disturb(Runnable fault) {
      if (disturbed) {
        fault.run();
      }
    }

    private void addForeignFiles() {
      var leader = model.leader();
      long bytes =
          (long) (Math.max(0, leader.foreignBytes + leader.usableBytes()) * random.nextDouble(0.9));
      long foreignBytes = random.nextBoolean() ? 0 : bytes;
      model.disks.forEach(disk -> disk.foreignBytes = foreignBytes);
    }

    private void pinAndWrite() {
      model.pinnedRevision = random.nextLong(model.compactRevision, model.revision + 1);
      write(1);
      assertTrue(model.compactRevision <= model.pinnedRevision);
      model.pinnedRevision = Long.MAX_VALUE;
    }

    private void write(double replacedShare) {
      var leader = model.leader();
      long bytes = volumeBytes >> random.nextInt(7, 11);
      for (int tick = random.nextInt(300); tick > 0; tick--) {
        boolean admitted = model.put(bytes, (long) (bytes * replacedShare));
        long keptBytes =
            leader.usedBytes()
                - model.historyBytesUpTo(Math.min(model.revision, model.pinnedRevision));
        // A step of the history's sizes, and what a member that has refused asks for.
        long slackBytes = volumeBytes / 128 + bytes + leader.reserveBytes() / 8;
        assertFalse(
            !admitted
                && leader.decision.refusesWrites()
                && keptBytes + slackBytes < leader.spaceBytes(),
            () -> "refused a write that had room: " + leader.sizes() + leader.decision);
        tickAndCheckHistory();
      }
    }

    private void tickAndCheckHistory() {
      var leader = model.leader();
      long before = model.compactRevision;
      long freeBytes = leader.spaceBytes() - leader.usedBytes() - leader.reserveBytes() / 8;
      long roomBytes = leader.spaceBytes() + leader.plan.logBytes() - model.liveBytes;
      model.tick();
      if (model.compactRevision > before) {
        int parts = model.compactRevision > model.oldRevision() ? 8 : 4;
        assertTrue(freeBytes < roomBytes / parts, "history went although there was room");
      }
    }

    private void catchUp() {
      Disk follower = model.disks.getLast();
      if (follower.equals(model.leader())) {
        return;
      }
      int compactions = model.compactions.size();
      long diskBytes = follower.usableBytes() + follower.usedBytes() + follower.wasteBytes;
      boolean canFit = 2 * model.liveBytes + volumeBytes / 64 < diskBytes;
      boolean cannotFit =
          2 * model.liveBytes > diskBytes + follower.logBytes + follower.reserveBytes();
      model.fallBehind(follower);
      model.tick(80);
      assertFalse(canFit && follower.stale, "the member has not caught up");
      assertFalse(cannotFit && model.compactions.size() > compactions, "history went in vain");
      follower.stale = false;
    }

    /** Without writes, no history goes, and what has given way comes to rest. */
    private void settle() {
      int compactions = model.compactions.size();
      model.tick(100);
      var rest = model.disks.stream().map(disk -> disk.decision).toList();
      for (int tick = 0; tick < 5; tick++) {
        model.tick();
        assertEquals(rest, model.disks.stream().map(disk -> disk.decision).toList());
      }
      assertEquals(compactions, model.compactions.size(), "history went without a write");
    }
  }
}
