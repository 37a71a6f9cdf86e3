package dev.kelvin.store.model;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.standby.Binding;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.standby.StandbyState;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides how the role of a cluster changes. It needs no store, so the simulation of primaries runs
 * it, too. docs/internals/standby.md has the rules.
 *
 * @param unused whether the cluster has never had a key, and has no lease
 */
@NullMarked
public record RoleRules(JournalState journal, long clusterId, long revision, boolean unused) {
  private static final ApiError NOT_NEW =
      ApiError.failedPrecondition(
          "this cluster has taken writes; a standby is a new cluster, or a primary after kelvin standby demote");
  private static final ApiError NOT_BACKED_UP =
      ApiError.failedPrecondition(
          "no continuous backup follows this cluster, so no standby could take over; start kelvin backup run first");
  private static final ApiError NO_COPY =
      ApiError.failedPrecondition("this standby has no copy of a primary's data yet");

  /** What a command leads to. */
  public sealed interface Result {}

  public record Refused(ApiError error) implements Result {}

  /** The entry, if there is one, goes into the journal. */
  public record Changed(StandbyState state, Optional<JournalRecord> entry) implements Result {}

  public Result of(StandbyCommand command) {
    return switch (command.getRequestCase()) {
      case DEMOTION -> demote(command.getDemotion());
      case PROMOTION -> promote(command.getPromotion());
      case FAILOVER -> fence(command.getFailover());
      case BINDING -> bind(command.getBinding());
      case PROGRESS -> report(command.getProgress());
      case REQUEST_NOT_SET -> new Refused(ApiError.MALFORMED);
    };
  }

  private StandbyState before() {
    return journal.getStandby();
  }

  private long timelineId() {
    return Standbys.timelineId(journal, clusterId);
  }

  private static Changed changed(StandbyState.Builder state) {
    return new Changed(state.build(), Optional.empty());
  }

  private static Changed changed(StandbyState.Builder state, JournalRecord.Builder entry) {
    return new Changed(state.build(), Optional.of(entry.build()));
  }

  private Result demote(Demotion request) {
    if (Journals.isCopy(journal)) {
      return new Refused(ApiError.MIGRATING);
    }
    if (!Standbys.isPrimary(journal)) {
      return changed(before().toBuilder());
    }
    if (request.getIfBackedUp() && journal.getHoldsCount() > 0) {
      var standby = withoutWrites(timelineId(), journal.getSequence() + 1).setHandedOver(true);
      standby.getProgressBuilder().setCompleteMillis(request.getTimeMillis());
      return request.getEndsRecord()
          ? handOver(standby, request.getTimeMillis())
          : changed(standby, JournalRecord.newBuilder().setDemotion(standby.getEpoch()));
    }
    if (request.getIfNew() && before().getTimelineId() == 0 && unused) {
      return changed(withoutWrites(0, journal.getSequence() + 1).clearRecord());
    }
    return new Refused(request.getIfBackedUp() ? NOT_BACKED_UP : NOT_NEW);
  }

  private static Changed handOver(StandbyState.Builder standby, long nowMillis) {
    return changed(
        standby.setHandoverMillis(nowMillis),
        JournalRecord.newBuilder()
            .setDemotion(standby.getEpoch())
            .setPrimaryRecord(standby.getRecord())
            .setHandoverMillis(nowMillis));
  }

  private StandbyState.Builder withoutWrites(long timelineId, long sequence) {
    var standby = Standbys.startingAt(before(), timelineId, revision, sequence);
    // A backup may have yet to begin at the last promotion.
    standby.setHandoverSequence(before().getHandoverSequence());
    return before().hasFailover() ? standby.setFailover(before().getFailover()) : standby;
  }

  private Result promote(Promotion request) {
    var before = before();
    if (Standbys.isPrimary(journal)) {
      return before.getEpoch() == request.getEpoch()
          ? changed(before.toBuilder())
          : new Refused(ApiError.NOT_STANDBY);
    }
    if (before.getTimelineId() == 0) {
      return new Refused(NO_COPY);
    }
    boolean whole = before.getHandedOver() && before.getProgress().getDifferingRevision() == 0;
    boolean passed = request.getNextRevision() != 0 && request.getNextRevision() <= revision;
    if (request.getEpoch() != before.getEpoch() + 1 || !(whole || request.getForce()) || passed) {
      return new Refused(ApiError.REPLAY_CONFLICT);
    }
    if (request.getForce()) {
      var failover =
          departure(request.getSuccessorId())
              .setEpoch(request.getEpoch())
              .setNextRevision(request.getNextRevision())
              .setTimeMillis(request.getTimeMillis());
      return changed(
          Standbys.branch(before, request.getSuccessorId())
              .setEpoch(request.getEpoch())
              .setFailover(failover));
    }
    // The journal goes on, and so does the timeline in the backup.
    return changed(
        before.toBuilder()
            .setRole(ClusterRole.PRIMARY)
            .setEpoch(request.getEpoch())
            .setHandoverSequence(journal.getSequence())
            .clearHandedOver()
            .clearHandoverMillis()
            .clearReplayed()
            .clearProgress(),
        JournalRecord.newBuilder().setPromotion(request.getEpoch()));
  }

  private Failover.Builder departure(long successorId) {
    return Failover.newBuilder()
        .setTimelineId(timelineId())
        .setRevision(revision)
        .setSequence(journal.getSequence())
        .setMarkMillis(journal.getLastMark().getTimeMillis())
        .setSuccessorId(successorId)
        .setCompleteMillis(Standbys.completeMillis(journal));
  }

  private Result fence(Failover failover) {
    if (failover.getTimelineId() != timelineId()) {
      return new Refused(ApiError.OTHER_CLUSTER);
    }
    var standby =
        Standbys.isPrimary(journal)
            ? withoutWrites(timelineId(), journal.getSequence())
            : before().toBuilder();
    return changed(
        standby
            .setRole(ClusterRole.FENCED)
            .clearHandedOver()
            .clearHandoverMillis()
            .clearRecovered()
            .setEpoch(Math.max(before().getEpoch(), failover.getEpoch()))
            .setFailover(failover));
  }

  private Result bind(Binding binding) {
    var before = before();
    var record = binding.getRecord();
    boolean atHome = before.getRecord().getHome().equals(record.getHome());
    boolean moves =
        record.getCause() == PrimaryRecord.Cause.MOVE
            && Standbys.isPrimary(journal)
            && record.getEpoch() >= before.getEpoch();
    if (before.hasRecord() && !atHome && !moves) {
      return new Refused(ApiError.REPLAY_CONFLICT);
    }
    boolean fenced = before.getRole() == ClusterRole.FENCED && !before.getRecovered();
    if (fenced || !Standbys.hasOwnChanges(journal)) {
      // A standby learns later records from the journal.
      return changed(
          before.hasRecord() ? before.toBuilder() : before.toBuilder().setRecord(record));
    }
    boolean told = !before.getHandedOver() || before.getHandoverMillis() != 0;
    if (atHome && record.getNumber() < before.getRecord().getNumber() + (told ? 1 : 0)) {
      return changed(before.toBuilder());
    }
    if (record.getTimelineId() != timelineId()) {
      return new Refused(ApiError.OTHER_CLUSTER);
    }
    var next =
        before.toBuilder()
            .setRecord(record)
            .setEpoch(Math.max(before.getEpoch(), record.getEpoch()));
    if (before.getHandedOver()) {
      return handOver(next, binding.getTimeMillis());
    }
    return changed(
        next.setRole(ClusterRole.PRIMARY).clearRecovered().clearProgress(),
        JournalRecord.newBuilder().setPrimaryRecord(record));
  }

  private Result report(Progress told) {
    if (Standbys.isPrimary(journal)) {
      return new Refused(ApiError.NOT_STANDBY);
    }
    if (before().getTimelineId() != told.getTimelineId()) {
      return new Refused(ApiError.REPLAY_CONFLICT);
    }
    var known = before().getProgress();
    var checked = JournalPositions.isBefore(checked(known), checked(told)) ? told : known;
    var merged =
        told.toBuilder()
            .clearTimelineId()
            .setCompleteMillis(Math.max(known.getCompleteMillis(), told.getCompleteMillis()))
            .setCheckedRevision(checked.getCheckedRevision())
            .setCheckedSequence(checked.getCheckedSequence())
            .setMatchedRevision(Math.max(known.getMatchedRevision(), told.getMatchedRevision()))
            .setDifferingRevision(
                Math.max(known.getDifferingRevision(), told.getDifferingRevision()));
    return changed(before().toBuilder().setProgress(merged));
  }

  private static JournalPosition checked(Progress progress) {
    return JournalPositions.of(progress.getCheckedRevision(), progress.getCheckedSequence(), 0);
  }

  /**
   * Returns the state after a recovery from one survivor. That may lack changes of its timeline,
   * and among them a demotion. So a primary that has a home waits until the record names it.
   */
  public StandbyState recovered(long newClusterId) {
    var before = before();
    if (!Standbys.isPrimary(journal)) {
      return before;
    }
    if (!before.hasRecord()) {
      return before.getTimelineId() == 0 ? before : Standbys.branch(before, 0).build();
    }
    return Standbys.branch(before.toBuilder().setTimelineId(timelineId()).build(), newClusterId)
        .setRole(ClusterRole.FENCED)
        .setRecovered(true)
        .setFailover(departure(newClusterId))
        .build();
  }

  /** Returns the state of a copy after a record of its primary's journal. */
  public static StandbyState replayed(StandbyState before, JournalRecord entry) {
    if (!before.getHandedOver()
        && !entry.hasDemotion()
        && !entry.hasPromotion()
        && !entry.hasPrimaryRecord()) {
      return before;
    }
    var next =
        before.toBuilder()
            .setHandedOver(entry.hasDemotion())
            .setHandoverMillis(entry.getHandoverMillis());
    if (entry.hasPromotion()) {
      next.setEpoch(entry.getPromotion());
    }
    if (entry.hasPrimaryRecord()) {
      var record = entry.getPrimaryRecord();
      next.setRecord(record).setEpoch(Math.max(before.getEpoch(), record.getEpoch()));
    }
    return next.build();
  }
}
