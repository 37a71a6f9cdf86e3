package dev.kelvin.backup.primary;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.Origin;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.PrimaryRecord.Cause;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Brings a cluster and the record of a destination into line. It records a failover or a recovery,
 * tells the cluster its record, and stops a primary that the record does not name. Every command
 * and agent begins with it, so any of them finishes what a killed one has left. Thread-safe.
 */
@NullMarked
public record RecordWatch(Records records, Ends ends) {
  /** Tells where the objects of a timeline end. It can lag, as a listing does. */
  public interface Ends {
    Optional<JournalPosition> of(long timelineId) throws IOException;
  }

  /** What a backup agent is to do for a cluster. */
  public enum Duty {
    /** Stores its changes, and confirms those that it has found to be stored. */
    STORE,
    /** Confirms its last change, with which the next primary has begun. */
    CONFIRM,
    /** Leaves the destination alone. */
    REST
  }

  /** The outcome of a look. The warning says why the record cannot do its work for the cluster. */
  public record Verdict(
      Standing cluster, Succession records, Duty duty, Optional<Condition> warning) {}

  public static RecordWatch of(Repository repository) {
    return new RecordWatch(new Records(repository), repository::end);
  }

  public Verdict look(Site site) throws IOException {
    while (true) {
      var verdict = look(site, site.standing());
      if (verdict.isPresent()) {
        return verdict.get();
      }
    }
  }

  /** Returns empty if something has changed meanwhile. */
  private Optional<Verdict> look(Site site, Standing cluster) throws IOException {
    var read = records.read(cluster);
    if (isUnrecorded(cluster, read) && !hasYielded(cluster, read)) {
      record(cluster, read);
      return Optional.empty();
    }
    var doubt = read.doubt(cluster);
    var unsettled = cluster.hasOwnChanges() ? Duty.STORE : Duty.REST;
    try {
      if (fenceByNote(site, cluster)) {
        return Optional.empty();
      }
      if (doubt.isPresent()) {
        var warning = doubt.filter(_ -> !read.isOpenTo(cluster));
        return Optional.of(new Verdict(cluster, read, unsettled, warning));
      }
      return settle(site, cluster, read)
          .map(duty -> new Verdict(cluster, read, duty, Optional.empty()));
    } catch (ServerException e) {
      if (!site.standing().hasRoleOf(cluster)) {
        return Optional.empty();
      }
      var text =
          !cluster.hasOwnChanges() || (doubt.isEmpty() && read.isLast(cluster))
              ? "the cluster cannot keep the record of who is primary: "
              : "another cluster is the primary, and this one cannot be fenced; stop its clients: ";
      var warning = new Condition(Reason.CLUSTER_REFUSED, text + e.getMessage());
      return Optional.of(new Verdict(cluster, read, unsettled, Optional.of(warning)));
    }
  }

  /** A failover of 0.5.0 has left a note instead of a record. */
  private boolean fenceByNote(Site site, Standing cluster) throws IOException {
    if (!cluster.isPrimary() || cluster.hasHome()) {
      return false;
    }
    var note = records.noteOf(cluster.timelineId());
    note.ifPresent(site::fence);
    return note.isPresent();
  }

  /** Takes one step, and returns empty if it has changed the cluster. */
  private Optional<Duty> settle(Site site, Standing cluster, Succession read) throws IOException {
    var state = cluster.state();
    if (!cluster.hasOwnChanges()) {
      return cluster.hasHome() || !cluster.hasData()
          ? Optional.of(Duty.REST)
          : bind(site, read.last());
    }
    boolean stopped = cluster.isFenced() && !state.getRecovered();
    if (!stopped && read.isLast(cluster)) {
      return isDue(cluster, read.last()) ? bind(site, read.last()) : Optional.of(Duty.STORE);
    }
    if (read.awaits(cluster)) {
      return Optional.of(Duty.STORE);
    }
    if (read.handover(cluster).filter(cluster::isAt).isPresent() && !cluster.isPrimary()) {
      // The next primary may have got the last changes through another destination.
      boolean stored =
          ends.of(cluster.timelineId())
              .filter(end -> !isBefore(end, cluster.position()))
              .isPresent();
      return Optional.of(stored ? Duty.CONFIRM : Duty.STORE);
    }
    if (!stopped) {
      // The cluster may have changed its role, and written the record, since it was asked.
      if (site.standing().hasRoleOf(cluster)) {
        stop(site, cluster, read);
      }
      return Optional.empty();
    }
    if (!cluster.hasHome()) {
      return bind(site, read.recordOf(cluster).orElse(read.last()));
    }
    // Its last changes can go into a timeline that nobody continues.
    boolean left =
        read.recordOf(cluster).isPresent()
            && read.handover(cluster).isEmpty()
            && read.last().getTimelineId() != cluster.timelineId();
    return Optional.of(left ? Duty.STORE : Duty.REST);
  }

  private static Optional<Duty> bind(Site site, PrimaryRecord record) {
    site.bind(record);
    return Optional.empty();
  }

  /** A demotion that names no record is repeated, unless its timeline has gone on. */
  private boolean isDue(Standing cluster, PrimaryRecord record) throws IOException {
    var state = cluster.state();
    if (state.getHandedOver() && state.getHandoverMillis() == 0) {
      return ends.of(cluster.timelineId())
          .filter(end -> isBefore(cluster.position(), end))
          .isEmpty();
    }
    return !cluster.hasHome() || state.getRecord().getNumber() < record.getNumber();
  }

  private static void stop(Site site, Standing cluster, Succession read) {
    if (cluster.isPrimary()
        && cluster.status().getUnused()
        && cluster.state().getTimelineId() == 0
        && read.recordOf(cluster).isEmpty()) {
      site.demote(Demotion.newBuilder().setIfNew(true).build());
      return;
    }
    site.fence(
        Failover.newBuilder()
            .setTimelineId(cluster.timelineId())
            .setRevision(read.takenFrom(cluster).map(Origin::getRevision).orElse(0L))
            .setSuccessorId(read.last().getTimelineId())
            .setEpoch(read.last().getEpoch())
            .setCompleteMillis(read.last().getTimeMillis())
            .build());
  }

  /** Whether a failover or a recovery has begun the timeline of a cluster, and has no record. */
  boolean isUnrecorded(Standing cluster, Succession read) throws IOException {
    var failover = cluster.state().getFailover();
    if (!cluster.hasOwnChanges() || failover.getSuccessorId() != cluster.timelineId()) {
      return false;
    }
    if (read.isOpenTo(cluster)) {
      return failover.getTimeMillis() != 0 && ends.of(failover.getTimelineId()).isPresent();
    }
    if (read.doubt(cluster).isPresent() || read.recordOf(cluster).isPresent()) {
      return false;
    }
    return !cluster.isFenced()
        || (cluster.state().getRecovered()
            && Succession.names(read.last(), cluster, failover.getTimelineId()));
  }

  /** A failover that gets to the record late gives way to a later change of the primary. */
  private static boolean hasYielded(Standing cluster, Succession read) {
    return !cluster.state().getRecovered()
        && !read.all().isEmpty()
        && read.last().getNumber() >= cluster.state().getRecord().getNumber()
        && !read.endsWith(cluster.state().getRecord())
        && read.last().getTimeMillis() > cluster.state().getFailover().getTimeMillis();
  }

  /** Tries to write the record of a failover or a recovery. */
  Succession record(Standing cluster, Succession read) throws IOException {
    var failover = cluster.state().getFailover();
    var record =
        cluster.state().getRecovered()
            ? read.next(Cause.RECOVERY, cluster, cluster.nowMillis())
            : read.next(Cause.FAILOVER, cluster, failover.getTimeMillis());
    if (!read.all().isEmpty()) {
      record.setEpoch(Math.max(record.getEpoch(), read.last().getEpoch() + 1));
    }
    record
        .getOriginBuilder()
        .setTimelineId(failover.getTimelineId())
        .setRevision(failover.getRevision())
        .setSequence(failover.getSequence())
        .setTimeMillis(failover.getMarkMillis());
    return records.append(read, record);
  }

  /** Writes the first record of a destination, for a standby that is to follow a timeline. */
  public Verdict begin(Site site, Verdict before, long timelineId) throws IOException {
    var standby = before.cluster();
    var first =
        before
            .records()
            .next(Cause.FIRST, standby, standby.nowMillis())
            .clearClusterId()
            .setTimelineId(timelineId);
    records.append(before.records(), first);
    return look(site);
  }
}
