package dev.kelvin.store.model;

import com.google.common.collect.Iterables;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.format.RevisionClock;
import dev.kelvin.proto.journal.JournalStateOrBuilder;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.FailoverOrBuilder;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.StandbyState;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the role of a cluster. docs/internals/standby.md explains its state. */
@NullMarked
public final class Standbys {
  /** The hold that a standby has for itself. Backups take over from it after a promotion. */
  public static final String HOLD = "standby";

  private static final int MAX_EARLIER_TIMELINES = 100;

  private Standbys() {}

  public static boolean areAllowed(JournalStateOrBuilder journal) {
    return Feature.STANDBY.isIn(journal.getClusterFormat());
  }

  public static boolean isPrimary(JournalStateOrBuilder journal) {
    return journal.getStandby().getRole() == ClusterRole.PRIMARY;
  }

  /** Returns why a cluster takes no writes and no linearizable reads. */
  public static @Nullable ApiError refusal(JournalStateOrBuilder journal) {
    return switch (journal.getStandby().getRole()) {
      case PRIMARY -> null;
      case FENCED -> ApiError.FENCED;
      case STANDBY, UNRECOGNIZED -> ApiError.STANDBY;
    };
  }

  public static long timelineId(JournalStateOrBuilder journal, long clusterId) {
    long id = journal.getStandby().getTimelineId();
    return id == 0 ? clusterId : id;
  }

  /** Whether the last changes were made here, so that a backup can ask for them. */
  public static boolean hasOwnChanges(JournalStateOrBuilder journal) {
    var standby = journal.getStandby();
    return isPrimary(journal) || (standby.getTimelineId() != 0 && !standby.getReplayed());
  }

  /** Whether a cluster that is no primary has changes that no backup has confirmed. */
  public static boolean hasUnstoredChanges(JournalStateOrBuilder journal, long revision) {
    var end = JournalPositions.of(revision, journal.getSequence(), 0);
    return !isPrimary(journal)
        && hasOwnChanges(journal)
        && journal.getHoldsList().stream()
            .allMatch(hold -> JournalPositions.isBefore(hold.getPosition(), end));
  }

  /** The time up to which a standby has all changes; 0 if it has no copy. */
  public static long completeMillis(JournalStateOrBuilder journal) {
    return Math.max(
        journal.getLastMark().getTimeMillis(),
        journal.getStandby().getProgress().getCompleteMillis());
  }

  /** The age of a standby's newest state; 0 for a primary, and -1 without a copy. */
  public static long lagMillis(JournalStateOrBuilder journal, long nowMillis) {
    if (isPrimary(journal)) {
      return 0;
    }
    return journal.getStandby().getTimelineId() == 0
        ? -1
        : Math.max(0, nowMillis - completeMillis(journal));
  }

  /** Returns the revision at which the successor of a failover went on. */
  public static long nextRevision(FailoverOrBuilder failover) {
    return failover.getNextRevision() == 0
        ? failover.getRevision() + RevisionClock.MIN_SKIP
        : failover.getNextRevision();
  }

  /** Returns the state of a primary that leaves its timeline for one that descends from it. */
  public static StandbyState.Builder branch(StandbyState before, long successorId) {
    return StandbyState.newBuilder()
        .setTimelineId(successorId)
        .setEpoch(before.getEpoch())
        .addEarlierTimelineIds(before.getTimelineId())
        .addAllEarlierTimelineIds(
            Iterables.limit(before.getEarlierTimelineIdsList(), MAX_EARLIER_TIMELINES));
  }

  /**
   * Returns the state of a standby that has all up to a position, and has nothing to compare there.
   */
  public static StandbyState.Builder startingAt(
      StandbyState before, long timelineId, long revision, long sequence) {
    return StandbyState.newBuilder()
        .setRole(ClusterRole.STANDBY)
        .setTimelineId(timelineId)
        .setEpoch(before.getEpoch())
        .addAllEarlierTimelineIds(before.getEarlierTimelineIdsList())
        .setUsersSequence(sequence)
        .setHeldRevision(revision)
        .setNextHeldRevision(revision)
        .setProgress(
            Progress.newBuilder().setCheckedRevision(revision).setCheckedSequence(sequence));
  }
}
