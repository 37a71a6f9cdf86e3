package dev.kelvin.admin;

import com.google.protobuf.ByteString;
import dev.kelvin.admin.AdminService.Refused;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.PasswordHasher;
import dev.kelvin.auth.Principal;
import dev.kelvin.auth.RootPassword;
import dev.kelvin.datadir.DiskFullException;
import dev.kelvin.datadir.Identity;
import dev.kelvin.error.ApiError;
import dev.kelvin.group.OwnProposals;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.NodeState;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.care.DemoteRequest;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.SkipRevisionsCommand;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.RevisionBump;
import dev.kelvin.transport.ClientDrain;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jboss.logging.Logger;

/** Checks the admin calls that change this node itself, and carries them out. */
public final class NodeAdmin implements AdminService.Life {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final long ANSWER_SECONDS = 20;
  private static final ApiError LAST_VOTER =
      ApiError.failedPrecondition("the last voter cannot leave; let another node join first");

  private final ManagedNode node;
  private final AdminClient others;
  private final PasswordHasher passwords;

  public NodeAdmin(ManagedNode node, AdminClient others, PasswordHasher passwords) {
    this.passwords = passwords;
    this.node = node;
    this.others = others;
  }

  @Override
  public void bootstrap(
      long clusterId, long incarnation, Optional<Restoration> from, String rootPassword) {
    if (clusterId == 0 || incarnation == 0) {
      throw refused(
          ApiError.invalidArgument("bootstrap needs a cluster ID and an incarnation, not 0"));
    }
    var identity = node.identity();
    checkMeant("bootstrap", incarnation, identity);
    var rootHash = rootPassword.isEmpty() ? node.rootHash() : Optional.of(hash(rootPassword));
    if (identity.isMember()) {
      if (identity.clusterId() != clusterId) {
        throw refused(
            ApiError.failedPrecondition(
                "this is a member of cluster %016x already".formatted(identity.clusterId())));
      }
    } else if (node.joining()) {
      throw refused(ApiError.failedPrecondition("this node was told to join a cluster"));
    } else if (from.isPresent()) {
      node.restorer().begin(clusterId, from.get(), rootHash);
    } else {
      refuseWhileRestoring();
      orDie(() -> node.found(clusterId, rootHash));
    }
  }

  private String hash(String password) {
    try {
      return passwords.hashNow(password);
    } catch (IllegalArgumentException e) {
      throw refused(ApiError.invalidArgument("root's password " + e.getMessage()));
    }
  }

  @Override
  public void resetRoot(String password) {
    var group = group();
    var users = group.store().auth();
    if (!users.enabled()) {
      throw refused(ApiError.AUTH_NOT_ENABLED);
    }
    if (users.user(AuthState.ROOT).getNoPassword()) {
      throw refused(ApiError.NO_PASSWORD_USER);
    }
    var root = new Principal(AuthState.ROOT, users.revision());
    var refusal =
        await(AuthProposals.propose(group.replica(), root, RootPassword.change(hash(password))));
    if (refusal.isPresent()) {
      throw refused(refusal.get());
    }
    LOG.warn("the owner of this node's data directory has given root another password");
  }

  private RaftGroup group() {
    return node.group()
        .orElseThrow(() -> refused(ApiError.failedPrecondition("no member runs on this node")));
  }

  @Override
  public void demote(DemoteRequest request) {
    var group = group();
    if (request.getClusterId() != node.identity().clusterId()) {
      throw refused(ApiError.OTHER_CLUSTER);
    }
    if (!Standbys.areAllowed(group.store().journal())) {
      throw refused(ApiError.OLD_FORMAT);
    }
    var demotion =
        Demotion.newBuilder()
            .setIfBackedUp(true)
            .setIfNew(true)
            .setEndsRecord(group.store().journal().getStandby().hasRecord())
            .setTimeMillis(System.currentTimeMillis());
    if (!request.getRootPassword().isEmpty()) {
      var hash = Base64.getDecoder().decode(hash(request.getRootPassword()));
      demotion.setRootHash(ByteString.copyFrom(hash));
    }
    var root = new Principal(AuthState.ROOT, group.store().auth().revision());
    var command = StandbyCommand.newBuilder().setDemotion(demotion).build();
    var refusal = await(OwnProposals.propose(group.replica(), CommandKind.STANDBY, root, command));
    if (refusal.isPresent()) {
      throw refused(refusal.get());
    }
  }

  @Override
  public void skipRevisions(long clusterId) {
    var group = group();
    if (clusterId != node.identity().clusterId()) {
      throw refused(ApiError.OTHER_CLUSTER);
    }
    var skip = SkipRevisionsCommand.newBuilder().setTimeMillis(System.currentTimeMillis()).build();
    var refusal =
        await(
            OwnProposals.propose(
                group.replica(), CommandKind.SKIP_REVISIONS, Principal.NOBODY, skip));
    if (refusal.isPresent()) {
      throw refused(refusal.get());
    }
    LOG.warnf("skipped revisions on request: the cluster goes on at %d", group.store().revision());
  }

  private void refuseWhileRestoring() {
    if (node.restorer().running()) {
      throw refused(ApiError.failedPrecondition("this node is founding a cluster from a snapshot"));
    }
  }

  private static void checkMeant(String call, long incarnation, Identity identity) {
    if (incarnation != identity.incarnation()) {
      throw refused(
          ApiError.failedPrecondition(
              "%s is meant for incarnation %016x, this is %016x"
                  .formatted(call, incarnation, identity.incarnation())));
    }
  }

  @Override
  public void join(List<PeerAddress> members, long incarnation, PeerCredentials credentials) {
    var identity = node.identity();
    if (incarnation != 0) {
      checkMeant("join", incarnation, identity);
    }
    if (members.isEmpty()) {
      throw refused(ApiError.invalidArgument("join needs the peer address of a member"));
    }
    if (node.state() == NodeState.REMOVED) {
      throw refused(
          ApiError.failedPrecondition(
              "this holds the data of removed member %016x; have them set aside first"
                  .formatted(identity.memberId())));
    }
    if (!identity.isMember()) {
      refuseWhileRestoring();
    }
    node.ask(members, credentials);
  }

  @Override
  public void leave() {
    var identity = node.identity();
    if (!identity.isMember()) {
      throw refused(ApiError.failedPrecondition("this node is not a member of a cluster"));
    }
    if (identity.removed()) {
      return;
    }
    var outcome = new CompletableFuture<Optional<ApiError>>();
    node.changes()
        .change(
            new MemberChange.Remove(identity.memberId()),
            new MemberChanges.Answer() {
              @Override
              public void done(Member member, List<Member> members) {
                outcome.complete(Optional.empty());
              }

              @Override
              public void refused(ApiError refusal) {
                outcome.complete(Optional.of(refusal));
              }
            });
    var refusal = await(outcome);
    // If the member is not found, an earlier call has removed it and got no answer.
    if (refusal.isPresent() && !refusal.get().equals(ApiError.MEMBER_NOT_FOUND)) {
      boolean last = node.cluster().membership().voters().equals(Set.of(identity.memberId()));
      throw refused(last ? LAST_VOTER : refusal.get());
    }
    letOthersLearnOfRemoval();
    node.removed();
  }

  /** Keeps this removed member running for as long as the others may need its vote. */
  private void letOthersLearnOfRemoval() {
    try {
      TimeUnit.MILLISECONDS.sleep(node.removalMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw refused(ApiError.STOPPED);
    }
  }

  @Override
  public void drain(long member) {
    refuseUnlessSelf(member);
    ClientDrain.PROCESS.begin();
  }

  private void refuseUnlessSelf(long member) {
    long self = node.identity().memberId();
    if (self != member) {
      throw refused(
          ApiError.failedPrecondition("this is member %016x, not %016x".formatted(self, member)));
    }
  }

  @Override
  public void setAside(long member) {
    var identity = node.identity();
    if (!identity.isMember()) {
      return;
    }
    refuseUnlessSelf(member);
    if (node.state() != NodeState.REMOVED && node.state() != NodeState.DAMAGED) {
      throw refused(
          ApiError.failedPrecondition(
              "member %016x was not removed from its cluster".formatted(member)));
    }
    if (node.group().isPresent()) {
      letOthersLearnOfRemoval();
    }
    orDie(
        () -> {
          node.removed();
          node.setAside();
        });
  }

  @Override
  public void recover(RecoverRequest request) {
    long member = request.getMemberId();
    long clusterId = request.getClusterId();
    long newClusterId = request.getNewClusterId();
    var identity = node.identity();
    long bump = request.hasBumpRevision() ? request.getBumpRevision() : RevisionBump.AUTO;
    try {
      RevisionBump.check(bump);
    } catch (IllegalArgumentException e) {
      throw refused(ApiError.invalidArgument(e.getMessage()));
    }
    if (newClusterId == 0 || newClusterId == clusterId) {
      throw refused(ApiError.invalidArgument("recover needs a cluster ID that is new"));
    }
    if (identity.memberId() != member || !identity.isMember()) {
      throw refused(ApiError.failedPrecondition("this is not member %016x".formatted(member)));
    }
    if (identity.removed()) {
      throw refused(
          ApiError.failedPrecondition("this member was removed, or another one was recovered"));
    }
    if (identity.clusterId() == newClusterId) {
      return;
    }
    if (identity.clusterId() != clusterId) {
      throw refused(
          ApiError.failedPrecondition(
              "this is a member of cluster %016x, not %016x"
                  .formatted(identity.clusterId(), clusterId)));
    }
    new SurvivorChecks(node, others).check(request.getBestOnly());
    orDie(() -> node.recover(newClusterId, bump));
  }

  private void orDie(Runnable step) {
    try {
      step.run();
    } catch (DiskFullException e) {
      // Nothing was changed.
      throw e;
    } catch (RuntimeException e) {
      node.die(e);
      throw e;
    }
  }

  static <T> T await(CompletableFuture<T> outcome) {
    try {
      return outcome.get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw refused(ApiError.STOPPED);
    } catch (ExecutionException | TimeoutException e) {
      throw refused(ApiError.TIMEOUT);
    }
  }

  private static Refused refused(ApiError refusal) {
    return new Refused(refusal);
  }
}
