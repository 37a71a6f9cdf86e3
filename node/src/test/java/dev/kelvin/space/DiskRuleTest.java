package dev.kelvin.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.space.DiskRule.Decision;
import dev.kelvin.space.DiskRule.Situation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single cases. {@link DiskRuleSimulationTest} has random ones. */
@NullMarked
class DiskRuleTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  private static void write(ModelDisks model, long bytes, boolean replaces) {
    for (long written = 0; written < bytes; model.tick()) {
      written += model.put(MIB, replaces ? MIB : 0) ? MIB : 0;
      assertFalse(model.leader().decision.refusesWrites());
    }
  }

  @Test
  void aLargeDeletionStaysUntilLaterWritesHaveTakenHalfOfWhatWasFree() {
    var model = new ModelDisks(GIB);
    long spaceBytes = model.leader().spaceBytes();
    write(model, spaceBytes - 40 * MIB, false);
    model.delete(model.liveBytes);

    write(model, 19 * MIB, false);
    assertEquals(List.of(), model.compactions);

    write(model, 30 * MIB, false);
    assertEquals(0, model.leader().historyBytes());
  }

  @Test
  void historyOfTheLastHourGoesLast() {
    var model = new ModelDisks(GIB);
    write(model, 10 * MIB, false);
    write(model, 50 * MIB, true);
    long old = model.revision;
    model.nowMillis += DiskRule.RECENT_MILLIS;

    write(model, model.leader().spaceBytes() * 6 / 7 - 10 * MIB, true);

    assertTrue(model.compactRevision > old - 5 && model.compactRevision <= old);
  }

  @Test
  void aSmallerVolumeCountsAndItsMemberNeverFills() {
    var model = new ModelDisks(10 * GIB, 10 * GIB, 256 * MIB);
    write(model, 10 * MIB, false);
    for (int i = 0; i < 1000; i++) {
      write(model, MIB, true);
      assertTrue(model.disks.getLast().usableBytes() > 0);
    }
  }

  @Test
  void aVolumeThatIsTooSmallForTheLiveDataCostsNoHistory() {
    var model = new ModelDisks(10 * GIB, 10 * GIB, 256 * MIB);
    write(model, 300 * MIB, false);
    write(model, 300 * MIB, true);

    assertEquals(List.of(), model.compactions);
  }

  @Test
  void aLeaderWithForeignFilesIsShortAndKeepsTheHistory() {
    var model = new ModelDisks(GIB, GIB, GIB);
    write(model, 10 * MIB, false);
    write(model, 300 * MIB, true);
    model.leader().foreignBytes = 600 * MIB;
    model.put(MIB, MIB);
    model.tick();

    assertTrue(model.leader().decision.refusesWrites());
    assertEquals(List.of(), model.compactions);
  }

  @Test
  void aNewMemberWithAnEmptyStoreCostsNoHistory() {
    var model = new ModelDisks(GIB, GIB, GIB);
    write(model, 10 * MIB, false);
    write(model, 500 * MIB, true);
    model.put(MIB, MIB);
    var sizes = new ArrayList<>(model.sizes());
    sizes.add(store(4096, model.leader().spaceBytes()).setIndexBytes(4096).setVoter(false).build());

    assertEquals(0, DiskRule.decide(model.situation(0, sizes), Decision.ROOMY).compaction());
  }

  @Test
  void theRoomOfAnUndoIncludesOnlyTheHistoryBeforeIt() {
    var model = new ModelDisks(GIB);
    write(model, 100 * MIB, false);
    write(model, 200 * MIB, true);
    long before = model.revision;
    model.delete(model.liveBytes);
    long spaceBytes = model.leader().spaceBytes();

    long roomBytes = DiskRule.roomBytesKeeping(model.situation(0, model.sizes()), before);

    assertEquals((double) (spaceBytes - 100 * MIB), (double) roomBytes, 4.0 * MIB);
  }

  private static DiskSizes.Builder store(long usedBytes, long freeBytes) {
    return DiskSizes.newBuilder()
        .setStoreBytes(usedBytes)
        .setInUseBytes(usedBytes)
        .setUsedBytes(usedBytes)
        .setFreeBytes(freeBytes)
        .setReserveBytes(800)
        .setHistoryComplete(true)
        .setVoter(true)
        .setQuotaBytes(DiskRule.UNLIMITED_BYTES);
  }

  private static Decision decide(
      DiskSizes.Builder own, boolean givesWay, long nowMillis, Decision last) {
    long heldBytes = own.getInUseBytes() - own.getUsedBytes();
    var history = new DiskRule.History(HistorySizes.at(0), 0, Long.MAX_VALUE, nowMillis, heldBytes);
    return DiskRule.decide(
        new Situation(nowMillis, own.build(), List.of(), 0, givesWay, true, history, 0, 0), last);
  }

  @Test
  void isShortBelowTheReserveAndNoLongerAnEighthAboveIt() {
    var decision = Decision.ROOMY;
    for (long[] step : new long[][] {{0, 0}, {-1, 1}, {0, 1}, {99, 1}, {100, 0}, {0, 0}}) {
      decision = decide(store(5000, step[0]), false, 0, decision);
      assertEquals(step[1] == 1, decision.refusesWrites(), "with " + step[0] + " bytes free");
    }
  }

  @Test
  void aStalledBackupGivesWayBeforeWritesAreRefused() {
    var held = store(5000, -1).setUsedBytes(1000);
    var first = decide(held, true, 0, Decision.ROOMY);
    assertTrue(first.writesWait() && first.keepsHolds());

    var later = decide(held, true, DiskRule.WAIT_MILLIS - 1, first);
    assertTrue(later.writesWait() && !later.keepsHolds());

    assertTrue(decide(held, true, DiskRule.WAIT_MILLIS, later).refusesWrites());
    assertFalse(decide(store(1000, 4000), true, 60_000, later).keepsHolds(), "until it moves");
    assertTrue(decide(store(1000, 4000), true, 0, later).keepsHolds());
  }

  @Test
  void whereWritesCannotWaitAHoldKeepsHalfOfTheSpaceAtMost() {
    assertTrue(decide(store(499, 501), false, 0, Decision.ROOMY).keepsHolds());
    assertFalse(decide(store(501, 499), false, 0, Decision.ROOMY).keepsHolds());
    assertFalse(
        decide(store(501, 9000).setQuotaBytes(1000), false, 0, Decision.ROOMY).keepsHolds());
  }

  @Test
  void spaceComesBackWhenWasteIsHalfOfWhatIsFree() {
    assertFalse(
        decide(store(100, 2000).setStoreBytes(1000), false, 0, Decision.ROOMY).defragments());
    assertTrue(
        decide(store(100, 1700).setStoreBytes(1000), false, 0, Decision.ROOMY).defragments());
  }

  @ParameterizedTest
  @CsvSource({
    "400, 50, 600, 9999, true",
    "400, 70, 600, 9999, false",
    "600, 50, 400, 9999, false",
    "400, 10, 9000, 700, false",
    "300, 50, 9000, 700, false",
    "300, 40, 9000, 700, true",
    "1, 0, -50, 9999, false"
  })
  void smallValuesAreKeptTwiceOnlyFarFromAnyLimit(
      long usedBytes, long indexBytes, long freeBytes, long quotaBytes, boolean expected) {
    var own = store(usedBytes, freeBytes).setIndexBytes(indexBytes).setQuotaBytes(quotaBytes);
    assertEquals(expected, decide(own, false, 0, Decision.ROOMY).inlinesValues());
  }
}
