package dev.kelvin.backup.primary;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.PrimaryRecord.Cause;
import dev.kelvin.proto.standby.Promotion;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The steps by which a command changes who is primary, or where that is recorded. An obstacle
 * causes a {@link BackupException}.
 */
@NullMarked
public record Takeover(RecordWatch watch, Site site) {
  /**
   * A cluster that has failed over.
   *
   * @param unrecorded why the old primary cannot know of it yet
   */
  public record Forced(Standing primary, Optional<Condition> unrecorded) {}

  /** Opens a standby that has reached a demotion, or the demoted cluster itself. */
  public Standing switchOver(Promotion request) throws IOException {
    var verdict = watch.look(site);
    var standby = verdict.cluster();
    if (standby.isPrimary()) {
      return standby;
    }
    var read = verdict.records();
    refuse(read.doubt(standby).or(verdict::warning));
    if (!read.awaits(standby)) {
      requireHandover(standby, read);
      long epoch = standby.nextEpoch(request);
      var record = read.next(Cause.SWITCHOVER, standby, standby.nowMillis()).setEpoch(epoch);
      record
          .getOriginBuilder()
          .setTimelineId(standby.timelineId())
          .setRevision(standby.position().getRevision())
          .setSequence(standby.position().getSequence())
          .setTimeMillis(standby.state().getHandoverMillis());
      read = watch.records().append(read, record);
      if (!read.awaits(standby)) {
        throw taken(read.last());
      }
    }
    return promote(standby, request.toBuilder().setEpoch(read.last().getEpoch()));
  }

  private Standing promote(Standing standby, Promotion.Builder request) {
    return standby.promoted(
        site.promote(request.setClusterId(standby.status().getClusterId()).build()));
  }

  private static void requireHandover(Standing standby, Succession read) {
    var state = standby.state();
    if (standby.isFenced()) {
      throw fenced();
    }
    if (!state.getHandedOver()) {
      throw notDemoted();
    }
    if (state.getHandoverMillis() == 0) {
      throw new BackupException(
          Reason.NOT_DEMOTED,
          "the demoted primary does not know this destination as its home yet; see that it and its kelvin backup run work");
    }
    if (!read.endsWith(state.getRecord()) || read.last().getTimelineId() != standby.timelineId()) {
      throw taken(read.last());
    }
  }

  public static BackupException notDemoted() {
    return new BackupException(
        Reason.NOT_DEMOTED,
        "the primary has not been demoted; run kelvin standby demote there, or fail over with --force if it is lost");
  }

  public static BackupException fenced() {
    return new BackupException(
        Reason.FENCED,
        "this cluster is fenced; kelvin standby follow makes it a standby, and kelvin standby promote --force makes it the primary in place of the present one");
  }

  private static BackupException taken(PrimaryRecord last) {
    return new BackupException(
        Reason.NOT_DEMOTED,
        "the cluster %s has taken over from the demoted primary; demote that one, or fail over with --force if it is lost"
            .formatted(Timeline.idOf(last.getClusterId())));
  }

  /**
   * Refuses a failover through a destination that has no say. A replica will do if the home does
   * not answer, because then no failover can fence the old primary.
   *
   * @return why the destination cannot be read
   */
  public Optional<Condition> checkDestination() {
    var cluster = site.standing();
    refuse(Succession.foreign(watch.records().place(), cluster));
    RecordWatch.Verdict verdict;
    try {
      verdict = watch.look(site);
    } catch (IOException | BackupException e) {
      return Optional.of(Condition.of(e));
    }
    var read = verdict.records();
    var record =
        cluster.hasHome() || read.all().isEmpty() ? cluster.state().getRecord() : read.last();
    if (!cluster.hasHome()
        && !read.all().isEmpty()
        && (!read.replica() || read.current().isEmpty())) {
      refuse(read.doubt(cluster));
    }
    if (!watch.records().hasStoreOf(record).orElse(true)) {
      refuse(Optional.of(Succession.elsewhere(record, read.place())));
    }
    return Optional.empty();
  }

  /** Opens a standby with what it has, and then tells the destination if that answers. */
  public Forced failOver(Standing standby, Promotion request) {
    refuse(Succession.foreign(watch.records().place(), standby));
    var primary =
        promote(standby, request.toBuilder().setEpoch(standby.nextEpoch(request)).setForce(true));
    try {
      var read = watch.records().read(primary);
      while (watch.isUnrecorded(primary, read)) {
        read = watch.record(primary, read);
      }
      return new Forced(primary, read.doubt(primary));
    } catch (IOException | BackupException e) {
      return new Forced(primary, Optional.of(Condition.of(e)));
    }
  }

  /** Returns why a standby can lack changes of a primary that its journal has not shown it. */
  public Optional<Condition> unseenPrimary() {
    var standby = site.standing();
    try {
      var read = watch.records().read(standby);
      if (read.doubt(standby).isPresent()
          || read.last().getNumber() <= standby.state().getRecord().getNumber()
          || read.last().getClusterId() == standby.status().getClusterId()) {
        return Optional.empty();
      }
      return Optional.of(
          new Condition(
              Reason.NO_BACKUP,
              "the cluster %s has become the primary, and this one has none of its changes"
                  .formatted(Timeline.idOf(read.last().getClusterId()))));
    } catch (IOException | BackupException e) {
      return Optional.of(Condition.of(e));
    }
  }

  /** Fences a primary that the record does not name. Returns why the record cannot tell. */
  public Optional<Condition> confirmPrimary() {
    try {
      return watch.look(site).warning();
    } catch (IOException | BackupException e) {
      return Optional.of(Condition.of(e));
    }
  }

  /** Makes the destination the home of a primary. Returns false if it is that already. */
  public boolean move() throws IOException {
    var verdict = watch.look(site);
    var primary = verdict.cluster();
    var read = verdict.records();
    if (!primary.isPrimary() || !primary.hasHome()) {
      throw new BackupException(
          Reason.CLUSTER_REFUSED,
          primary.isPrimary()
              ? "this cluster has no record to move; the first kelvin standby follow writes one"
              : "this cluster is no primary; give the --endpoints of the primary, or make one with kelvin standby promote");
    }
    if (read.doubt(primary).isEmpty() && read.last().getEndpoint().equals(read.endpoint())) {
      return false;
    }
    if (!read.all().isEmpty() && !isPast(read.last(), primary)) {
      throw new BackupException(
          Reason.FOREIGN_TARGET,
          "%s names another primary, with the timeline %s; choose another destination"
              .formatted(read.place(), Timeline.idOf(read.last().getTimelineId())));
    }
    var record = read.next(Cause.MOVE, primary, primary.nowMillis());
    if (read.doubt(primary).isEmpty()) {
      // Only the endpoint changes, so a standby that lags can still fence this cluster.
      record.setHome(read.last().getHome());
    }
    if (!watch.records().append(read, record).last().equals(record.build())) {
      throw new BackupException(
          Reason.FAILED, "another cluster has written a record meanwhile; nothing was moved");
    }
    site.bind(record.build());
    return true;
  }

  /** Whether a record is of the history that has led to a primary. */
  private static boolean isPast(PrimaryRecord record, Standing primary) {
    return record.getEpoch() <= primary.state().getEpoch()
        && (record.getTimelineId() == primary.timelineId()
            || primary.state().getEarlierTimelineIdsList().contains(record.getTimelineId()));
  }

  private static void refuse(Optional<Condition> obstacle) {
    if (obstacle.isPresent()) {
      throw new BackupException(obstacle.get().reason(), obstacle.get().message());
    }
  }
}
