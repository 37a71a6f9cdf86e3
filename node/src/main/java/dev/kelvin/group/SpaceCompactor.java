package dev.kelvin.group;

import dev.kelvin.auth.Principal;
import dev.kelvin.compaction.AutoCompaction;
import dev.kelvin.compaction.HistorySizes;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.replica.RaftReplica;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.task.PeriodicTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Makes history give way to live data. When the history takes two thirds of the space that the live
 * data leave, it compacts the history down to one third. Each member does so for its own disk.
 * Writes that are faster than that wait for the space. docs/internals/heuristics.md has the rules.
 */
@NullMarked
final class SpaceCompactor implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final long PERIOD_MILLIS = 100;

  /** Less than this part of the space is not worth a compaction. */
  private static final int LEAST_PART = 64;

  /** The history is measured in steps of this part of the space. */
  private static final int STEP_PART = 256;

  private static final long MAX_READ_BYTES = 8 << 20;

  /** Writes wait for space for less time than a request has. */
  private static final long WAIT_MILLIS = 6000;

  /**
   * How long a backup that does not move keeps its changes: while writes wait, and shortly before.
   */
  private static final long PIN_MILLIS = 4000;

  private static final long EARLY_PIN_MILLIS = 15_000;

  private final AutoCompaction config;
  private final RaftReplica replica;
  private final Store store;
  private final long quotaBytes;
  private final LongSupplier clock;
  private final HistorySizes history = new HistorySizes();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("kelvin-history").daemon().factory());

  private Future<?> compacting = CompletableFuture.completedFuture(true);
  private volatile long diskRoomBytes = Long.MAX_VALUE / 2;
  private volatile long reclaimableBytes;
  private long roomSeenMillis;
  private long removedRevision;
  private long removalMillis;
  private long pinnedRevision;
  private long pinMovedMillis;

  /**
   * @param quotaBytes 0 for none
   * @param clock milliseconds, monotonic
   */
  SpaceCompactor(
      AutoCompaction config,
      RaftReplica replica,
      Store store,
      long quotaBytes,
      LongSupplier clock) {
    this.config = config;
    this.replica = replica;
    this.store = store;
    this.quotaBytes = quotaBytes == 0 ? Long.MAX_VALUE / 2 : quotaBytes;
    this.clock = clock;
    roomSeenMillis = clock.getAsLong();
    pinMovedMillis = roomSeenMillis;
    removedRevision = store.physicallyCompacted();
    removalMillis = roomSeenMillis - WAIT_MILLIS;
  }

  void start() {
    var _ = PeriodicTask.start(thread, PERIOD_MILLIS, "The compaction for space", this::step);
  }

  /** A standby has the history of its primary. */
  boolean isOn() {
    var journal = store.journal();
    return config.isForSpace(journal) && Standbys.isPrimary(journal);
  }

  /** Takes the usable disk space beyond the reserve, which can be negative. */
  void measured(long roomBytes) {
    diskRoomBytes = roomBytes;
  }

  /** The part of the store that would give way to live data, as far as it is measured. */
  long reclaimableBytes() {
    return reclaimableBytes;
  }

  private void step() {
    boolean measured;
    do {
      measured = look();
    } while (!measured && !thread.isShutdown());
  }

  /** Returns false if more of the history is to be measured. */
  private boolean look() {
    if (!isOn()) {
      reclaimableBytes = 0;
      replica.space().refuseAtLimit();
      return true;
    }
    long now = clock.getAsLong();
    var sizes = store.files().sizes();
    long quotaRoom = quotaBytes - sizes.inUseBytes();
    long room = Math.min(diskRoomBytes, quotaRoom);
    long capacity =
        Math.max(sizes.inUseBytes(), Math.min(diskRoomBytes + sizes.totalBytes(), quotaBytes));
    if (store.physicallyCompacted() != removedRevision) {
      removedRevision = store.physicallyCompacted();
      removalMillis = now;
    }
    history.removedThrough(removedRevision);
    // Before that, the history cannot have its two thirds, and nothing is read for it.
    boolean measured = sizes.inUseBytes() < capacity / 2 || measure(capacity / STEP_PART);
    long kept = fileBytes(history.bytesAfter(store.compactRevision()));
    long unremoved = Math.min(sizes.inUseBytes(), fileBytes(history.bytesAfter(removedRevision)));
    long free =
        Math.min(diskRoomBytes + sizes.totalBytes(), quotaBytes)
            - sizes.inUseBytes()
            + Math.max(0, unremoved - kept);
    reclaimableBytes = sizes.totalBytes() - sizes.inUseBytes() + unremoved;
    // If other files have filled the disk, the loss of the history would not help.
    if (kept > 2 * free && kept + free > capacity / LEAST_PART) {
      compact(kept, free);
    }
    limitPin(now, room, capacity);
    if (room > 0) {
      roomSeenMillis = now;
    }
    boolean returns =
        !measured || kept + free > capacity / LEAST_PART || now - removalMillis < WAIT_MILLIS;
    if (room > 0 || (returns && now - roomSeenMillis < WAIT_MILLIS)) {
      replica.space().makeRoom(quotaRoom);
    } else {
      replica.space().refuseAtLimit();
    }
    return measured;
  }

  /** Returns whether it has reached the present. */
  private boolean measure(long stepBytes) {
    long present = store.revision();
    if (history.revision() < present) {
      history.add(
          store.files().replacedAfter(history.revision(), Math.clamp(stepBytes, 1, MAX_READ_BYTES)),
          stepBytes);
    }
    return history.revision() >= present;
  }

  private long fileBytes(long rowBytes) {
    return (long) (rowBytes * store.files().compression());
  }

  private void compact(long keptBytes, long freeBytes) {
    long revision =
        history.revisionLeaving(
            (long) ((keptBytes + freeBytes) / 3.0 / store.files().compression()));
    if (compacting.isDone() && revision > store.compactRevision()) {
      var request = CompactionRequest.newBuilder().setRevision(revision).build();
      compacting =
          OwnProposals.propose(replica, CommandKind.COMPACT, Principal.NOBODY, request)
              .thenAccept(
                  refusal -> {
                    if (refusal.isEmpty()) {
                      report(revision, keptBytes, freeBytes);
                    }
                  });
    }
  }

  private static void report(long revision, long keptBytes, long freeBytes) {
    LOG.infof(
        "compacted up to revision %d to make room: the history took %d MiB, and %d MiB were free. A larger disk keeps more of it, and --auto-compaction-retention 0 keeps all",
        revision, keptBytes >> 20, Math.max(0, freeBytes) >> 20);
  }

  /** A backup that moves may slow writes down. One that stands still must not stop them. */
  private void limitPin(long now, long roomBytes, long capacityBytes) {
    long pinned = Journals.heldRevision(store.journal());
    if (pinned != pinnedRevision || pinned >= store.compactRevision()) {
      pinnedRevision = pinned;
      pinMovedMillis = now;
      store.holdHistory(true);
    } else if (roomBytes < capacityBytes / 8
        && now - pinMovedMillis >= (roomBytes > 0 ? EARLY_PIN_MILLIS : PIN_MILLIS)) {
      store.holdHistory(false);
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
