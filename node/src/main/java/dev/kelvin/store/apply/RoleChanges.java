package dev.kelvin.store.apply;

import com.google.common.io.BaseEncoding;
import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.RootPassword;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.standby.StandbyState;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Standbys;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Demotes, promotes and fences a cluster. docs/internals/standby.md has the rules. */
@NullMarked
final class RoleChanges {
  private static final ApiError NOT_NEW =
      ApiError.failedPrecondition(
          "this cluster has taken writes; a standby is a new cluster, or a primary after kelvin standby demote");
  private static final ApiError NOT_BACKED_UP =
      ApiError.failedPrecondition(
          "no continuous backup follows this cluster, so no standby could take over; start kelvin backup run first");
  private static final ApiError SEVERAL_BACKUPS =
      ApiError.failedPrecondition(
          "continuous backups to several targets follow this cluster, and a standby could take over through each; stop all but the one that the standby follows, and try again in three minutes");
  private static final ApiError NO_COPY =
      ApiError.failedPrecondition("this standby has no copy of a primary's data yet");
  private static final ApiError UNUSABLE_SNAPSHOT =
      ApiError.failedPrecondition("the snapshot is damaged, or older than the data of the cluster");

  private final Applier applier;
  private final JournalBatch journal;
  private final StandbyState before;
  private final long revision;

  RoleChanges(Applier applier, JournalBatch journal) {
    this.applier = applier;
    this.journal = journal;
    before = journal.standby();
    revision = applier.state().revision();
  }

  Outcome run(StandbyCommand command) {
    var refusal =
        !Standbys.areAllowed(journal.state())
            ? ApiError.NO_STANDBYS
            : switch (command.getRequestCase()) {
              case DEMOTION -> demote(command.getDemotion());
              case PROMOTION -> promote(command.getPromotion());
              case FAILOVER -> fence(command.getFailover());
              case PROGRESS -> report(command.getProgress());
              case REQUEST_NOT_SET -> ApiError.MALFORMED;
            };
    return refusal == null ? new Outcome.Done(journal.standby()) : new Outcome.Failed(refusal);
  }

  private @Nullable ApiError demote(Demotion request) {
    if (journal.isCopy()) {
      return ApiError.MIGRATING;
    }
    if (before.getRole() == ClusterRole.PRIMARY) {
      if (request.getIfBackedUp() && journal.state().getHoldsCount() > 0) {
        if (!journal.keepOneBackup(request.getTimeMillis())) {
          return SEVERAL_BACKUPS;
        }
        journal.add(revision, entry -> entry.setDemotion(before.getEpoch()));
        var standby = stopWrites(timelineId()).setHandedOver(true);
        standby.getProgressBuilder().setCompleteMillis(request.getTimeMillis());
        journal.standby(standby);
      } else if (request.getIfNew()
          && before.getTimelineId() == 0
          && revision == 1
          && applier.leases().count() == 0) {
        journal.restart(revision);
        journal.standby(stopWrites(0));
      } else {
        return request.getIfBackedUp() ? NOT_BACKED_UP : NOT_NEW;
      }
    }
    if (!request.getRootHash().isEmpty()) {
      applier.auth(applier.auth().withLocalRoot(request.getRootHash()));
    }
    return null;
  }

  private long timelineId() {
    return Standbys.timelineId(journal.state(), applier.cluster().id());
  }

  /** Whoever runs the cluster must stay able to log in, whatever the next primary does to root. */
  private StandbyState.Builder stopWrites(long timelineId) {
    var auth = applier.auth();
    if (auth.enabled()) {
      applier.auth(auth.withLocalRoot(auth.user(AuthState.ROOT).getPasswordHash()));
    }
    applier.leases().clearCheckpoints();
    var standby = Standbys.startingAt(before, timelineId, revision, journal.sequence());
    // A backup may have yet to begin at the last promotion.
    standby.setHandoverSequence(before.getHandoverSequence());
    return before.hasFailover() ? standby.setFailover(before.getFailover()) : standby;
  }

  private @Nullable ApiError promote(Promotion request) {
    if (before.getRole() == ClusterRole.PRIMARY) {
      return before.getEpoch() == request.getEpoch() ? null : ApiError.NOT_STANDBY;
    }
    if (before.getTimelineId() == 0) {
      return NO_COPY;
    }
    boolean whole = before.getHandedOver() && before.getProgress().getDifferingRevision() == 0;
    boolean passed = request.getNextRevision() != 0 && request.getNextRevision() <= revision;
    if (request.getEpoch() != before.getEpoch() + 1 || !(whole || request.getForce()) || passed) {
      return ApiError.REPLAY_CONFLICT;
    }
    journal.dropGroup();
    if (request.getForce()) {
      failOver(request);
    } else {
      takeOver(request);
    }

    var rootHash = applier.auth().localRootHash();
    applier.auth(applier.auth().shared());
    var root = applier.auth().user(AuthState.ROOT);
    if (request.getKeepRootPassword()
        && root != null
        && !rootHash.isEmpty()
        && !rootHash.equals(root.getPasswordHash())) {
      applier.changeUsers(
          RootPassword.change(Base64.getEncoder().encodeToString(rootHash.toByteArray())));
    }
    return null;
  }

  /** The journal goes on, and so does the timeline in the backup. */
  private void takeOver(Promotion request) {
    journal.holdForStandby(revision, request.getTimeMillis());
    journal.standby(
        before.toBuilder()
            .setRole(ClusterRole.PRIMARY)
            .setEpoch(request.getEpoch())
            .setHandoverSequence(journal.sequence())
            .clearHandedOver()
            .clearReplayed()
            .clearProgress());
    journal.add(revision, entry -> entry.setPromotion(request.getEpoch()));
  }

  private void failOver(Promotion request) {
    var failover =
        Failover.newBuilder()
            .setTimelineId(before.getTimelineId())
            .setRevision(revision)
            .setSuccessorId(request.getSuccessorId())
            .setEpoch(request.getEpoch())
            .setCompleteMillis(Standbys.completeMillis(journal.state()))
            .setNextRevision(request.getNextRevision());
    journal.standby(
        Standbys.branch(before, request.getSuccessorId())
            .setEpoch(request.getEpoch())
            .setFailover(failover));
    long next = Standbys.nextRevision(failover);
    applier.revisions().end(next);
    applier.revisions().withholdChanges();
    if (request.getNextRevision() == 0) {
      applier.state().compact(next);
      journal.restart(next);
    } else {
      applier.state().compact(journal.skip(applier.state().compact(), revision, next));
      applier.state().skips(RevisionSkips.of(journal.state()));
    }
  }

  private @Nullable ApiError fence(Failover failover) {
    if (failover.getTimelineId() != timelineId()) {
      return ApiError.OTHER_CLUSTER;
    }
    var standby =
        before.getRole() == ClusterRole.PRIMARY ? stopWrites(timelineId()) : before.toBuilder();
    journal.standby(
        standby
            .setRole(ClusterRole.FENCED)
            .clearHandedOver()
            .setEpoch(Math.max(before.getEpoch(), failover.getEpoch()))
            .setFailover(failover));
    return null;
  }

  private @Nullable ApiError report(Progress told) {
    var refusal = ReplayChecks.ofStandby(journal.state(), told.getTimelineId());
    if (refusal != null) {
      return refusal;
    }
    var known = before.getProgress();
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
    journal.standby(before.toBuilder().setProgress(merged));
    return null;
  }

  private static JournalPosition checked(Progress progress) {
    return JournalPositions.of(progress.getCheckedRevision(), progress.getCheckedSequence(), 0);
  }

  /** The store itself installs a snapshot. Only a request that it has turned down gets here. */
  Outcome refuse(InstallRequest request) {
    var refusal = ReplayChecks.refusal(request, journal.state());
    if (refusal == null) {
      journal.dropGroup();
    }
    return new Outcome.Failed(refusal == null ? UNUSABLE_SNAPSHOT : refusal);
  }

  /** The only change of users that a standby takes is that of its own password for root. */
  Outcome changeLocalRoot(AuthCommand request) {
    var change = request.getUserChangePassword();
    if (!change.getName().equals(AuthState.ROOT)) {
      return new Outcome.Failed(Objects.requireNonNull(journal.roleRefusal()));
    }
    if (change.getHashedPassword().isEmpty()
        || !BaseEncoding.base64().canDecode(change.getHashedPassword())) {
      return new Outcome.Failed(ApiError.NO_PASSWORD_USER);
    }
    var hash = BaseEncoding.base64().decode(change.getHashedPassword());
    applier.auth(applier.auth().withLocalRoot(ByteString.copyFrom(hash)));
    return new Outcome.AuthDone(revision);
  }

  /** A primary that is recovered from one survivor may lack changes of its timeline. */
  void recovered() {
    if (before.getRole() == ClusterRole.PRIMARY && before.getTimelineId() != 0) {
      journal.standby(Standbys.branch(before, 0));
    }
  }
}
