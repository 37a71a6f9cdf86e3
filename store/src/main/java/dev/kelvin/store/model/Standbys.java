package dev.kelvin.store.model;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.format.RevisionClock;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.journal.JournalStateOrBuilder;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.FailoverOrBuilder;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.StandbyState;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the role of a cluster. docs/internals/standby.md explains its state. */
@NullMarked
public final class Standbys {
  /** The hold that a standby has for itself. Backups take over from it after a promotion. */
  public static final String HOLD = "standby";

  /** The store writes its holds with each batch. */
  private static final int MAX_DESTINATION_CHARS = 256;

  private static final int MAX_EARLIER_TIMELINES = 100;

  /** A backup agent renews its hold every minute, after a look at the record of primaries. */
  public static final long WATCHED_MILLIS = 90_000;

  private Standbys() {}

  public static boolean areAllowed(JournalStateOrBuilder journal) {
    return Feature.STANDBY.isIn(journal.getClusterFormat());
  }

  public static boolean isPrimary(JournalStateOrBuilder journal) {
    return journal.getStandby().getRole() == ClusterRole.PRIMARY;
  }

  /** Whether a cluster may skip revisions. A standby keeps those of its primary. */
  public static boolean hasOwnRevisions(JournalStateOrBuilder journal) {
    return isPrimary(journal) || journal.getStandby().getRecovered();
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
        && holdsOfHome(journal)
            .allMatch(hold -> JournalPositions.isBefore(hold.getPosition(), end));
  }

  /** Whether a standby can have taken over from this primary without its knowledge. */
  public static boolean isUnwatched(JournalStateOrBuilder journal, long nowMillis) {
    return isWithoutAgent(journal, nowMillis) && holdsOfHome(journal).findAny().isPresent();
  }

  /** Whether no backup agent has been at the home of this primary lately, or ever. */
  public static boolean isWithoutAgent(JournalStateOrBuilder journal, long nowMillis) {
    return isPrimary(journal)
        && journal.getStandby().hasRecord()
        && holdsOfHome(journal).allMatch(hold -> nowMillis - hold.getTimeMillis() > WATCHED_MILLIS);
  }

  /** Without a home, these are all holds. */
  private static Stream<HoldRequest> holdsOfHome(JournalStateOrBuilder journal) {
    var place = destination(journal.getStandby().getRecord().getHome().getPlace());
    return journal.getHoldsList().stream()
        .filter(hold -> place.isEmpty() || hold.getDestination().equals(place));
  }

  /** Returns a place as a hold keeps it. */
  public static String destination(String place) {
    return Ascii.truncate(place, MAX_DESTINATION_CHARS, "…");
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
    return lasting(before)
        .setTimelineId(successorId)
        .addEarlierTimelineIds(before.getTimelineId())
        .addAllEarlierTimelineIds(
            Iterables.limit(before.getEarlierTimelineIdsList(), MAX_EARLIER_TIMELINES));
  }

  /**
   * Returns the state of a standby that has all up to a position, and has nothing to compare there.
   */
  public static StandbyState.Builder startingAt(
      StandbyState before, long timelineId, long revision, long sequence) {
    return lasting(before)
        .setRole(ClusterRole.STANDBY)
        .setTimelineId(timelineId)
        .addAllEarlierTimelineIds(before.getEarlierTimelineIdsList())
        .setUsersSequence(sequence)
        .setHeldRevision(revision)
        .setNextHeldRevision(revision)
        .setProgress(
            Progress.newBuilder().setCheckedRevision(revision).setCheckedSequence(sequence));
  }

  /** Returns the state of a standby whose data are a copy of a state with the given role. */
  public static StandbyState.Builder copyOf(
      StandbyState original, long timelineId, long revision, long sequence) {
    return startingAt(original, timelineId, revision, sequence)
        .setHandedOver(original.getHandedOver())
        .setHandoverMillis(original.getHandoverMillis())
        .setReplayed(true);
  }

  private static StandbyState.Builder lasting(StandbyState before) {
    var state = StandbyState.newBuilder().setEpoch(before.getEpoch());
    return before.hasRecord() ? state.setRecord(before.getRecord()) : state;
  }
}
