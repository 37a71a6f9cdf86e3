package dev.kelvin.store.apply;

import com.google.common.io.BaseEncoding;
import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.RootPassword;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.RevisionClock;
import dev.kelvin.proto.care.SkipRevisionsCommand;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.standby.StandbyState;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.RoleRules;
import dev.kelvin.store.model.Standbys;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Does to the store what a change of the role means. {@link RoleRules} decides the change. */
@NullMarked
final class RoleChanges {
  private static final ApiError SEVERAL_BACKUPS =
      ApiError.failedPrecondition(
          "continuous backups to several destinations follow this cluster, and none is known to have a standby; start kelvin standby follow, and try again in a minute");
  private static final ApiError UNUSABLE_SNAPSHOT =
      ApiError.failedPrecondition("the snapshot is damaged, or older than the data of the cluster");

  private final Applier applier;
  private final JournalBatch journal;
  private final long revision;

  RoleChanges(Applier applier, JournalBatch journal) {
    this.applier = applier;
    this.journal = journal;
    revision = applier.state().revision();
  }

  private RoleRules rules() {
    boolean unused = revision == 1 && applier.leases().count() == 0;
    return new RoleRules(journal.state(), applier.cluster().id(), revision, unused);
  }

  Outcome run(StandbyCommand command) {
    if (!Standbys.areAllowed(journal.state())) {
      return new Outcome.Failed(ApiError.OLD_FORMAT);
    }
    return switch (rules().of(command)) {
      case RoleRules.Refused(var error) -> new Outcome.Failed(error);
      case RoleRules.Changed change -> carryOut(command, change);
    };
  }

  private Outcome carryOut(StandbyCommand command, RoleRules.Changed change) {
    var after = change.state();
    var demotion = command.getDemotion();
    if (command.hasDemotion()
        && change.entry().isPresent()
        && !demotion.getEndsRecord()
        && !journal.holds.keepOneBackup(demotion.getTimeMillis())) {
      return new Outcome.Failed(SEVERAL_BACKUPS);
    }
    boolean wasPrimary = journal.roleRefusal() == null;
    boolean promoted = !wasPrimary && command.hasPromotion();
    if (wasPrimary && after.getRole() != ClusterRole.PRIMARY) {
      stopWrites(after);
    } else if (promoted) {
      open(command.getPromotion(), after);
    }
    journal.standby(after);
    change.entry().ifPresent(entry -> journal.add(revision, row -> row.mergeFrom(entry)));
    if (promoted) {
      dropLocalRoot(command.getPromotion().getKeepRootPassword());
    } else if (!demotion.getRootHash().isEmpty()) {
      applier.auth(applier.auth().withLocalRoot(demotion.getRootHash()));
    }
    return new Outcome.Done(after);
  }

  /** Whoever runs the cluster must stay able to log in, whatever the next primary does to root. */
  private void stopWrites(StandbyState after) {
    if (after.getTimelineId() == 0) {
      journal.restart(revision);
    }
    var auth = applier.auth();
    if (auth.enabled()) {
      applier.auth(auth.withLocalRoot(auth.user(AuthState.ROOT).getPasswordHash()));
    }
    applier.leases().clearCheckpoints();
  }

  private void open(Promotion request, StandbyState after) {
    journal.group.drop();
    if (request.getForce()) {
      skipRevisions(after.getFailover());
    } else {
      journal.holds.holdForStandby(revision, request.getTimeMillis());
    }
  }

  private void skipRevisions(Failover failover) {
    long next = Standbys.nextRevision(failover);
    applier.revisions().end(next);
    applier.revisions().withholdChanges();
    if (failover.getNextRevision() == 0) {
      applier.state().cutHistory(next);
      journal.restart(next);
    } else {
      noteSkip(next);
    }
  }

  /** Goes on beyond all revisions that a history can have used which the members have lost. */
  Outcome skipRevisions(SkipRevisionsCommand command) {
    if (Standbys.hasOwnRevisions(journal.state()) && !journal.isCopy()) {
      long next = RevisionClock.nextRevision(revision, command.getTimeMillis());
      applier.revisions().end(next);
      applier.revisions().withholdChanges();
      noteSkip(next);
    }
    return new Outcome.Done(command);
  }

  private void noteSkip(long next) {
    applier.state().cutHistory(journal.skip(applier.state().compact(), revision, next));
    applier.state().skips(RevisionSkips.of(journal.state()));
  }

  private void dropLocalRoot(boolean keepPassword) {
    var rootHash = applier.auth().localRootHash();
    applier.auth(applier.auth().shared());
    var root = applier.auth().user(AuthState.ROOT);
    if (keepPassword
        && root != null
        && !rootHash.isEmpty()
        && !rootHash.equals(root.getPasswordHash())) {
      applier.changeUsers(
          RootPassword.change(Base64.getEncoder().encodeToString(rootHash.toByteArray())));
    }
  }

  /** The store itself installs a snapshot. Only a request that it has turned down gets here. */
  Outcome refuse(InstallRequest request) {
    var refusal = ReplayChecks.refusal(request, journal.state());
    if (refusal == null) {
      journal.group.drop();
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

  void recovered(long newClusterId) {
    var after = rules().recovered(newClusterId);
    if (!after.equals(journal.standby())) {
      journal.standby(after);
    }
  }
}
