package dev.kelvin.store.apply;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.JournalRows;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The holds of backups and of a standby, which keep records of the journal. */
@NullMarked
final class HoldBatch {
  /** A backup that runs renews its hold every minute. */
  private static final long RENEWED_MILLIS = 150_000;

  private static final int MAX_HOLDS = 8;
  private static final int MAX_NAME_BYTES = 64;
  private static final long HOLD_MILLIS = 3_600_000;
  private static final long MAX_HELD_RECORDS = 1_000_000;

  /** Range deletions slow reads, so fewer rows than these are deleted one by one. */
  private static final long RANGE_ROWS = 100_000;

  private final JournalState.Builder state;
  private final RowBatch rows;

  HoldBatch(JournalState.Builder state, RowBatch rows) {
    this.state = state;
    this.rows = rows;
  }

  void dropAll() {
    keep(List.of());
    state.clearExpiredHolds();
  }

  /** Keeps the events after a revision, and the records from now on, for the cluster itself. */
  void holdForStandby(long revision, long timeMillis) {
    var own =
        HoldRequest.newBuilder()
            .setName(Standbys.HOLD)
            .setPosition(JournalPositions.of(revision, state.getSequence(), 0))
            .setTimeMillis(timeMillis)
            .build();
    var others =
        state.getHoldsList().stream().filter(hold -> !hold.getName().equals(own.getName()));
    keep(Stream.concat(others, Stream.of(own)).toList());
  }

  /**
   * Leaves the hold of only one backup, for a demotion that names no record.
   *
   * @return false, and changes nothing, if several backups still renew their holds
   */
  boolean keepOneBackup(long nowMillis) {
    var older =
        state.getHoldsList().stream()
            .filter(HoldBatch::isOfBackup)
            .sorted(Comparator.comparingLong(HoldRequest::getTimeMillis).reversed())
            .skip(1)
            .toList();
    if (older.stream().anyMatch(hold -> nowMillis - hold.getTimeMillis() < RENEWED_MILLIS)) {
      return false;
    }
    keep(state.getHoldsList().stream().filter(hold -> !older.contains(hold)).toList());
    return true;
  }

  private static boolean isOfBackup(HoldRequest hold) {
    return !hold.getName().equals(Standbys.HOLD);
  }

  void dropExpired(long nowMillis) {
    keep(state.getHoldsList().stream().filter(hold -> isAlive(hold, nowMillis)).toList());
  }

  private boolean isAlive(HoldRequest hold, long nowMillis) {
    return nowMillis - hold.getTimeMillis() <= HOLD_MILLIS
        && state.getSequence() - hold.getPosition().getSequence() <= MAX_HELD_RECORDS;
  }

  Outcome hold(HoldRequest request, long clusterId, long revision) {
    var others = new ArrayList<HoldRequest>();
    var position =
        request.hasPosition()
            ? request.getPosition()
            : JournalPositions.of(revision, state.getSequence(), 0);
    for (var hold : state.getHoldsList()) {
      if (hold.getName().equals(request.getName())) {
        if (!request.hasPosition() || JournalPositions.isBefore(position, hold.getPosition())) {
          position = hold.getPosition();
        }
      } else if (isAlive(hold, request.getTimeMillis())) {
        others.add(hold);
      }
    }
    var refusal =
        request.getClusterId() == clusterId
            ? JournalRows.refusal(position, state, revision)
            : ApiError.OTHER_CLUSTER;
    if (state.getStandby().getHandedOver()
        && state.getStandby().getHandoverMillis() == 0
        && others.stream().anyMatch(HoldBatch::isOfBackup)) {
      refusal = ApiError.STANDBY;
    }
    if (refusal == null
        && (others.size() >= MAX_HOLDS || request.getNameBytes().size() > MAX_NAME_BYTES)) {
      refusal =
          ApiError.invalidArgument(
              "a cluster keeps its changes for at most %d backups, with names of at most %d bytes"
                  .formatted(MAX_HOLDS, MAX_NAME_BYTES));
    }
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    others.add(request.toBuilder().clearClusterId().setPosition(position).build());
    keep(others);
    return new Outcome.Done(position);
  }

  /** Replaces the holds, and deletes the records that none of them needs. */
  private void keep(List<HoldRequest> holds) {
    noteExpired(holds);
    long first = Journals.heldSequence(state) + 1;
    long last = Journals.heldSequence(state.clearHolds().addAllHolds(holds));
    if (last - first >= RANGE_ROWS) {
      rows.delete(
          RowFormat.numbered(RowFormat.JOURNAL, first),
          RowFormat.numbered(RowFormat.JOURNAL, last));
    } else {
      for (long sequence = first; sequence <= last; sequence++) {
        rows.delete(RowFormat.numbered(RowFormat.JOURNAL, sequence));
      }
    }
  }

  /** Remembers the backups that lose their holds, so that the console can warn of them. */
  private void noteExpired(List<HoldRequest> kept) {
    var expired =
        Stream.concat(state.getHoldsList().stream(), state.getExpiredHoldsList().stream())
            .filter(HoldBatch::isOfBackup)
            .filter(hold -> kept.stream().noneMatch(any -> any.getName().equals(hold.getName())))
            .limit(MAX_HOLDS)
            .toList();
    state.clearExpiredHolds().addAllExpiredHolds(expired);
  }
}
