package dev.kelvin.space;

import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.StoreSizes;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Measures a member's disk, store and history for the {@link DiskRule}. */
@NullMarked
public final class DiskSurvey {
  /** The history is measured in steps of this part of the space. */
  private static final int STEP_PARTS = 256;

  private static final long MAX_READ_BYTES = 8 << 20;

  /** The reserve grows for a merge of events only if that stays due for so long. */
  private static final long MERGE_MILLIS = 3000;

  /** The sizes that the other members get, and what only this one needs. */
  public record Result(DiskSizes.Builder sizes, DiskRule.History history) {}

  private final Store store;
  private final Volume volume;
  private final DiskReserve reserve;
  private final long quotaBytes;
  private final LongSupplier reclaimedRevision;

  /** From the last compaction whose space has come back. */
  private volatile HistorySizes history;

  private volatile boolean complete;
  private volatile long oldRevision;
  private long eventMergeBytes = Long.MAX_VALUE;
  private long eventMergeMillis;
  private long heldRevision;
  private long holdMovedMillis;

  /**
   * @param quotaBytes 0 for none
   * @param reclaimedRevision as {@link Defragmentation#reclaimedRevision}
   */
  public DiskSurvey(
      Store store,
      Volume volume,
      DiskReserve reserve,
      long quotaBytes,
      LongSupplier reclaimedRevision) {
    this.store = store;
    this.volume = volume;
    this.reserve = reserve;
    this.quotaBytes = quotaBytes == 0 ? DiskRule.UNLIMITED_BYTES : quotaBytes;
    this.reclaimedRevision = reclaimedRevision;
    history = HistorySizes.at(store.physicallyCompacted());
  }

  /**
   * Reads the changes that are new, once each. That can take long. For one thread.
   *
   * @param spaceBytes as in {@link DiskRule.Decision}
   */
  public void measureHistory(long spaceBytes) {
    long stepBytes = Math.max(1, spaceBytes / STEP_PARTS);
    long removed = store.physicallyCompacted();
    long present = store.revision();
    long recentMillis = System.currentTimeMillis() - DiskRule.RECENT_MILLIS;
    oldRevision =
        store.history(past -> past.revisionAt(recentMillis)) instanceof Outcome.Done(Mark mark)
            ? mark.getPosition().getRevision()
            : 0;
    history = history.after(history.revision() < removed ? removed : reclaimedRevision.getAsLong());
    while (history.revision() < present && !Thread.currentThread().isInterrupted()) {
      var next =
          store.files().replacedAfter(history.revision(), Math.min(stepBytes, MAX_READ_BYTES));
      double compression = store.files().compression();
      history =
          history.plus(
              next.throughRevision(),
              (long) (next.bytes() * compression),
              (long) (next.writtenBytes() * compression),
              stepBytes);
    }
    complete = true;
  }

  /** Says that the history is not measured for now. */
  public void pause() {
    complete = false;
  }

  /** A large merge that is under way has found its room, and is soon over. */
  private StoreSizes withLastingMerge(StoreSizes files, long nowMillis) {
    long eventBytes = files.mergeBytes() - files.deletionBytes();
    if (eventBytes <= eventMergeBytes || nowMillis - eventMergeMillis >= MERGE_MILLIS) {
      eventMergeBytes = eventBytes;
      eventMergeMillis = nowMillis;
    }
    return new StoreSizes(
        files.totalBytes(),
        files.inUseBytes(),
        files.deletionBytes() + eventMergeBytes,
        files.deletionBytes(),
        files.unflushedBytes());
  }

  /** Asks the disk, which can hang. For one thread. */
  public Result measure(long nowMillis, long logBytes) throws IOException {
    // In this order, space that comes back meanwhile counts twice, and costs no history.
    boolean measured = complete;
    long reclaimed = reclaimedRevision.getAsLong();
    var unreclaimed = history.after(reclaimed);
    var unremoved = unreclaimed.after(store.physicallyCompacted());
    long compactRevision = store.files().removableRevision();
    var kept = unremoved.after(compactRevision);
    var files = store.files().sizes();
    var space = volume.measure();
    long heldBytes = unremoved.bytes() - kept.bytes();
    // The rows of removed versions count as in use until their files are rewritten.
    long usedBytes =
        reclaimed >= compactRevision
            ? files.totalBytes()
            : Math.min(
                files.inUseBytes() - heldBytes,
                files.totalBytes() - unreclaimed.bytes() + kept.bytes());
    // Replaced files take their space until a read or a snapshot has let go of them. The loss of
    // more history would not bring it back sooner.
    long storeBytes =
        measured
            ? Math.max(files.totalBytes(), volume.storeLimitBytes() - space.usableBytes())
            : files.totalBytes();
    long reserveBytes = reserve.bytes(withLastingMerge(files, nowMillis));
    var sizes =
        DiskSizes.newBuilder()
            .setStoreBytes(storeBytes)
            .setInUseBytes(files.inUseBytes())
            .setUsedBytes(Math.max(kept.bytes(), usedBytes))
            .setHistoryBytes(kept.bytes())
            .setIndexBytes(files.deletionBytes())
            .setFreeBytes(Math.min(space.usableBytes() - reserveBytes, DiskRule.UNLIMITED_BYTES))
            .setReserveBytes(reserveBytes)
            .setForeignBytes(Math.max(0, space.takenBytes() - storeBytes - logBytes))
            .setQuotaBytes(quotaBytes)
            .setCompactRevision(compactRevision)
            .setHistoryComplete(measured);
    var journal = store.journal();
    long held = Journals.heldRevision(journal);
    if (held != heldRevision || held >= store.compactRevision()) {
      heldRevision = held;
      holdMovedMillis = nowMillis;
    }
    return new Result(
        sizes,
        new DiskRule.History(
            kept,
            oldRevision,
            Journals.undoRevision(journal),
            nowMillis - holdMovedMillis,
            heldBytes));
  }
}
