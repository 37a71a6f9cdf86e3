package dev.kelvin.backup.primary;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.Home;
import dev.kelvin.proto.standby.Origin;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.PrimaryRecord.Cause;
import dev.kelvin.proto.standby.StandbyState;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Standbys;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The records of a destination at one moment, and what they say of a cluster.
 *
 * @param all in the order of their numbers. A lifecycle rule can have deleted some.
 * @param replica whether they may have been written into another store
 */
@NullMarked
public record Succession(String place, String endpoint, List<PrimaryRecord> all, boolean replica) {
  /** The last record, unless this is a copy of its home under another name. */
  public Optional<PrimaryRecord> current() {
    return all.reversed().stream().findFirst().filter(last -> place.equals(homeOf(last)));
  }

  private static String homeOf(PrimaryRecord record) {
    return record.getHome().getPlace();
  }

  PrimaryRecord last() {
    return all.getLast();
  }

  static long numberAfter(List<PrimaryRecord> all) {
    return all.isEmpty() ? 0 : all.getLast().getNumber() + 1;
  }

  /** Whether a record is the last one. An agent of 0.6.0 has told it without its endpoint. */
  public boolean endsWith(PrimaryRecord record) {
    return !all.isEmpty()
        && last().toBuilder()
            .clearEndpoint()
            .build()
            .equals(record.toBuilder().clearEndpoint().build());
  }

  /** Whether a record is gone, and no later one has taken its place. */
  boolean hasLost(PrimaryRecord record) {
    return all.isEmpty()
        || (!replica
            && last().getNumber() < record.getNumber()
            && last().getTimeMillis() <= record.getTimeMillis());
  }

  /** Whether a first record can be written for a cluster. */
  public boolean isOpenTo(Standing cluster) {
    return all.isEmpty() && !cluster.hasHome();
  }

  /** Returns why the records have no say over a cluster. */
  public Optional<Condition> doubt(Standing cluster) {
    return foreign(place, cluster).or(() -> Optional.ofNullable(doubtAtHome(cluster)));
  }

  /** As {@link #doubt}, as far as the place alone tells. */
  static Optional<Condition> foreign(String place, Standing cluster) {
    var record = cluster.state().getRecord();
    return cluster.hasHome() && !homeOf(record).equals(place)
        ? Optional.of(elsewhere(record, place))
        : Optional.empty();
  }

  /** Names the home of a record as people give it to a command. */
  public static String describeHome(PrimaryRecord record) {
    return homeOf(record) + (record.getEndpoint().isEmpty() ? "" : " at " + record.getEndpoint());
  }

  static Condition elsewhere(PrimaryRecord record, String place) {
    return new Condition(
        Reason.NOT_HOME,
        "the record of who is primary is in %s, so %s has no say; use that destination, or run kelvin standby move at the primary"
            .formatted(
                describeHome(record),
                place.equals(homeOf(record))
                    ? "this bucket, which is a replica or cannot be compared with that one,"
                    : place));
  }

  private @Nullable Condition doubtAtHome(Standing cluster) {
    if (replica) {
      return elsewhere(last(), place);
    }
    if (cluster.hasHome()) {
      var known = cluster.state().getRecord();
      boolean reached = known.getNumber() < numberAfter(all) || hasFailoverAfter(known);
      return reached && last().getHome().equals(known.getHome())
          ? null
          : new Condition(
              Reason.NOT_HOME,
              "%s lacks the record of who is primary; see that the primary's kelvin backup run works with %s, or run kelvin standby move --force at the primary"
                  .formatted(place, describeHome(known)));
    }
    if (all.isEmpty()) {
      return new Condition(Reason.NOT_HOME, place + " has no record of who is primary yet");
    }
    return !cluster.hasData() || cluster.status().getUnused() || isRelated(cluster)
        ? null
        : new Condition(
            Reason.NOT_HOME,
            "the primary of %s is an unrelated cluster, with the timeline %s; give this one another destination"
                .formatted(place, Timeline.idOf(last().getTimelineId())));
  }

  /** It has a lower number if its standby lagged, and the records between them were deleted. */
  private boolean hasFailoverAfter(PrimaryRecord known) {
    return all.stream()
        .anyMatch(
            record ->
                record.getCause() == Cause.FAILOVER
                    && record.getTimeMillis() > known.getTimeMillis());
  }

  private boolean isRelated(Standing cluster) {
    var timelines = new HashSet<>(cluster.status().getRestoredFromList());
    timelines.addAll(cluster.status().getHistory().getAncestorsList());
    timelines.add(cluster.timelineId());
    timelines.remove(0L);
    return all.stream()
        .anyMatch(
            record ->
                timelines.contains(record.getTimelineId())
                    || timelines.contains(record.getOrigin().getTimelineId()));
  }

  /** The record under which a cluster has made its own changes. */
  Optional<PrimaryRecord> recordOf(Standing cluster) {
    Predicate<PrimaryRecord> own = record -> names(record, cluster, cluster.timelineId());
    var known = cluster.state().getRecord();
    var deleted =
        Stream.of(known).filter(_ -> cluster.hasHome() && at(known.getNumber()).isEmpty());
    return Stream.concat(
            deleted, all.stream().filter(record -> record.getNumber() >= known.getNumber()))
        .dropWhile(own.negate())
        .takeWhile(own)
        .reduce((_, later) -> later);
  }

  private Optional<PrimaryRecord> at(long number) {
    return all.stream().filter(record -> record.getNumber() == number).findFirst();
  }

  /** A cluster that was set back can be named by a switchover that it has not lived through. */
  static boolean names(PrimaryRecord record, Standing cluster, long timelineId) {
    return record.getTimelineId() == timelineId
        && (record.getCause() == Cause.FIRST || isBy(record, cluster))
        && (record.getCause() != Cause.SWITCHOVER
            || record.getEpoch() <= cluster.state().getEpoch());
  }

  private static boolean isBy(PrimaryRecord record, Standing cluster) {
    return record.getClusterId() == cluster.status().getClusterId()
        || cluster.status().getRecoveredFromList().contains(record.getClusterId());
  }

  /** Whether no other record has followed that of a cluster. */
  boolean isLast(Standing cluster) {
    return recordOf(cluster).equals(Optional.of(last()));
  }

  /** Whether the last record gives a standby the right to open, which it has not used yet. */
  boolean awaits(Standing standby) {
    return last().getCause() == Cause.SWITCHOVER
        && last().getClusterId() == standby.status().getClusterId()
        && last().getEpoch() == standby.state().getEpoch() + 1
        && standby.state().getHandedOver()
        && standby.isAt(last().getOrigin());
  }

  /** Where another cluster has taken over from this one by a switchover. */
  Optional<Origin> handover(Standing cluster) {
    return recordOf(cluster)
        .flatMap(own -> at(own.getNumber() + 1))
        .filter(next -> next.getCause() == Cause.SWITCHOVER && !isBy(next, cluster))
        .map(PrimaryRecord::getOrigin);
  }

  /** Up to where the primary has the history of a replaced cluster; empty if that is not known. */
  Optional<Origin> takenFrom(Standing cluster) {
    var handover = handover(cluster);
    long timelineId = last().getTimelineId();
    if (timelineId == cluster.timelineId()) {
      return handover;
    }
    for (var record : all.reversed()) {
      if (record.getTimelineId() == timelineId && record.hasOrigin()) {
        var origin = record.getOrigin();
        timelineId = origin.getTimelineId();
        if (timelineId == cluster.timelineId()) {
          return handover
              .filter(earlier -> !isBefore(positionOf(origin), positionOf(earlier)))
              .or(() -> Optional.of(origin));
        }
      }
    }
    return Optional.empty();
  }

  /** Who is primary beside a restored state. If all records are deleted, that state has one. */
  public Optional<PrimaryRecord> primaryOfRestore(StandbyState original) {
    return all.isEmpty()
        ? Optional.of(original.getRecord()).filter(record -> place.equals(homeOf(record)))
        : current();
  }

  /**
   * Returns the role of a cluster that is restored from a destination with a primary.
   *
   * @param original the role in the restored state
   * @param chosen whether somebody has chosen that state. It is then fenced, and does not catch up.
   */
  public static StandbyState.Builder roleOfRestore(
      PrimaryRecord primary,
      StandbyState original,
      long timelineId,
      JournalPosition position,
      boolean chosen) {
    var role =
        Standbys.copyOf(original, timelineId, position.getRevision(), position.getSequence());
    if (chosen) {
      role.setRole(ClusterRole.FENCED).clearHandedOver().clearHandoverMillis();
      role.setEpoch(Math.max(original.getEpoch(), primary.getEpoch()));
    }
    return chosen || !original.getRecord().getHome().equals(primary.getHome())
        ? role.setRecord(primary)
        : role;
  }

  public static JournalPosition positionOf(Origin origin) {
    return JournalPositions.of(origin.getRevision(), origin.getSequence(), 0);
  }

  /** Begins the next record, for a cluster as it is now. */
  PrimaryRecord.Builder next(Cause cause, Standing cluster, long nowMillis) {
    var record =
        PrimaryRecord.newBuilder()
            .setCause(cause)
            .setEpoch(cluster.state().getEpoch())
            .setClusterId(cluster.status().getClusterId())
            .setTimelineId(cluster.timelineId())
            .setTimeMillis(nowMillis);
    if (all.isEmpty() || cause == Cause.MOVE) {
      if (place.equals(homeOf(cluster.state().getRecord()))) {
        // A replica can still get records of the old home.
        record.setNumber(cluster.state().getRecord().getNumber() + 1);
      }
      long id = Long.rotateLeft(nowMillis, Integer.SIZE) ^ cluster.status().getClusterId();
      return record.setHome(Home.newBuilder().setId(id).setPlace(place)).setEndpoint(endpoint);
    }
    return record.setHome(last().getHome()).setEndpoint(last().getEndpoint());
  }
}
