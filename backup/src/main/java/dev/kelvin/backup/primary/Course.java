package dev.kelvin.backup.primary;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.proto.standby.Origin;
import dev.kelvin.proto.standby.PrimaryRecord;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a cluster that is no primary is to follow. It discards none of its own changes unasked.
 *
 * @param timelineId 0 if only a listing can tell it
 * @param notice what people should know, although the standby goes on
 */
@NullMarked
public record Course(Way way, long timelineId, Optional<Condition> notice) {
  private static final String UNCHECKED =
      "changes that are not known until kelvin backup run has stored its last ones";

  /** How a standby gets to the end of the timeline. */
  public enum Way {
    /** It is there, because nobody has taken over. */
    STAY,
    REPLAY,
    COPY
  }

  /** Describes what clients have changed in a cluster after a position; empty if nothing. */
  public interface LaterChanges {
    Optional<String> after(Origin origin, Standing cluster) throws IOException;
  }

  /**
   * Decides by the records.
   *
   * @param wantedId the timeline for which somebody lets the cluster discard its changes; or 0
   * @throws BackupException if a person has to decide
   */
  public static Course of(RecordWatch.Verdict verdict, long wantedId, LaterChanges changes)
      throws IOException {
    var standby = verdict.cluster();
    var read = verdict.records();
    if (read.doubt(standby).isPresent()) {
      return unguided(verdict, wantedId);
    }
    long timelineId = read.last().getTimelineId();
    if (wantedId != 0 && wantedId != timelineId) {
      throw new BackupException(
          Reason.NEWER_TIMELINE,
          "the primary has the timeline %s; leave --timeline out to follow that"
              .formatted(Timeline.idOf(timelineId)));
    }
    if (read.awaits(standby)) {
      var text = "this cluster has begun to take over; kelvin standby promote finishes that";
      return new Course(Way.STAY, timelineId, Optional.of(new Condition(Reason.FAILED, text)));
    }
    if (!standby.hasOwnChanges()) {
      return to(timelineId, verdict);
    }
    if (read.isLast(standby) && standby.isFenced()) {
      throw new BackupException(
          Reason.FENCED,
          "this cluster is fenced, and no other one is the primary; kelvin standby promote --force opens it");
    }
    // A demoted cluster stays without a home if its timeline has gone on without a record.
    if (read.isLast(standby) && (standby.hasHome() || verdict.warning().isPresent())) {
      return new Course(Way.STAY, timelineId, verdict.warning());
    }
    var loss = loss(standby, read, changes);
    if (loss.isEmpty()) {
      return to(timelineId, verdict);
    }
    if (wantedId == 0) {
      throw new BackupException(
          Reason.FENCED,
          "%s; then discard them with --timeline %s"
              .formatted(loss.get(), Timeline.idOf(timelineId)));
    }
    return new Course(Way.COPY, timelineId, verdict.warning());
  }

  /** A destination without a say can still have the changes, as the copy of a bucket does. */
  private static Course unguided(RecordWatch.Verdict verdict, long wantedId) {
    var standby = verdict.cluster();
    if (standby.state().getEarlierTimelineIdsList().contains(wantedId) && wantedId != 0) {
      throw new BackupException(
          Reason.NEWER_TIMELINE,
          "this cluster has timeline %s, which descends from %s; leave --timeline out, or follow with a new cluster"
              .formatted(standby.timeline(), Timeline.idOf(wantedId)));
    }
    long ownId = standby.state().getTimelineId();
    if (!standby.hasOwnChanges() || (wantedId != 0 && wantedId != ownId)) {
      var course = to(wantedId == 0 ? ownId : wantedId, verdict);
      return verdict
          .records()
          .current()
          .map(PrimaryRecord::getTimelineId)
          .filter(id -> id != course.timelineId())
          .map(course::withAlternative)
          .orElse(course);
    }
    if (standby.isFenced() || !verdict.records().isOpenTo(standby)) {
      throw new BackupException(
          Reason.NOT_HOME,
          verdict.records().doubt(standby).orElseThrow().message()
              + "; a standby of another home has to be a new cluster, and if there is no primary, kelvin standby promote --force opens this one");
    }
    return new Course(Way.STAY, ownId, verdict.warning());
  }

  private Course withAlternative(long otherId) {
    var advice = "; or follow the primary there with --timeline " + Timeline.idOf(otherId);
    return new Course(
        way, timelineId, notice.map(why -> new Condition(why.reason(), why.message() + advice)));
  }

  private static Course to(long timelineId, RecordWatch.Verdict verdict) {
    var standby = verdict.cluster();
    boolean goesOn = standby.hasData() && !standby.isFenced() && standby.timelineId() == timelineId;
    return new Course(goesOn ? Way.REPLAY : Way.COPY, timelineId, verdict.warning());
  }

  /** Names the changes of a cluster that the primary lacks, and says how to save them. */
  private static Optional<String> loss(Standing cluster, Succession read, LaterChanges changes)
      throws IOException {
    var origin = read.takenFrom(cluster);
    if (origin.filter(cluster::isAt).isPresent()) {
      return Optional.empty();
    }
    if (origin.filter(at -> isBefore(Succession.positionOf(at), cluster.position())).isEmpty()) {
      return Optional.of(
          "the primary has another history, and can lack any keys, users, tenants and leases of this cluster; save them with kelvin snapshot save");
    }
    return changes
        .after(origin.get(), cluster)
        // Only its backup agent can tell that it has not left the history earlier, on an old disk.
        .or(() -> Optional.of(UNCHECKED).filter(_ -> !cluster.status().getStored()))
        .map(
            what ->
                "the primary lacks what this cluster has done after revision %1$d: %2$s; save the keys with kelvin diff --prefix '' --at %1$d, or all with kelvin snapshot save"
                    .formatted(origin.get().getRevision(), what));
  }
}
