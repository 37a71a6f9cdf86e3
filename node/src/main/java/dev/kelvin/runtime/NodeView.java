package dev.kelvin.runtime;

import dev.kelvin.admin.LeaderAddresses;
import dev.kelvin.admin.ManagedNode;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.PasswordHasher;
import dev.kelvin.config.GuardSettings.Clients;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.config.ReplicationSettings;
import dev.kelvin.datadir.Identity;
import dev.kelvin.datadir.Ids;
import dev.kelvin.error.ApiError;
import dev.kelvin.error.FileErrors;
import dev.kelvin.format.Feature;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.membership.NodeState;
import dev.kelvin.membership.Reconfiguration;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.peer.JoinRequest;
import dev.kelvin.replica.RaftReplica;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.task.RepeatedWarning;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;

/**
 * Answers what the servers, the admin service and other nodes ask about this node. All answers
 * follow from its phase, which {@link NodeRuntime} changes.
 */
abstract class NodeView implements Node, ManagedNode {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  final NodeConfig config;
  private final Optional<String> rootHash;
  private final RepeatedWarning tokenWarning = new RepeatedWarning();

  /** After the start, only a thread that holds this object's lock writes the phase. */
  volatile Phase phase;

  /** Whether the member that let this node in {@link #guardsPeers}. */
  volatile boolean joinedGuarded;

  NodeView(NodeConfig config, Phase phase, PasswordHasher passwords) {
    rootHash =
        Optional.of(config.guards().rootPassword())
            .filter(text -> !text.isEmpty())
            .map(passwords::hashNow);
    this.config = config;
    this.phase = phase;
  }

  /** The phase that readers see. While a node stops, this is the phase before. */
  Phase visiblePhase() {
    var now = phase;
    return now instanceof Phase.Stopping(var last) ? last : now;
  }

  @Override
  public NodeState state() {
    return phase.state();
  }

  @Override
  public Identity identity() {
    return phase.identity();
  }

  @Override
  public long memberId() {
    return identity().memberId();
  }

  @Override
  public long clusterId() {
    return identity().clusterId();
  }

  @Override
  public long incarnation() {
    return identity().incarnation();
  }

  @Override
  public String name() {
    return config.name();
  }

  @Override
  public String version() {
    return config.version();
  }

  @Override
  public boolean compactsAutomatically() {
    return !config.autoCompaction().off()
        || group().filter(RaftGroup::compactsForSpace).isPresent();
  }

  @Override
  public boolean demandsCertificates() {
    return config.guards().clients() == Clients.CERTIFIED;
  }

  @Override
  public Member founder() {
    return new Member(
        Ids.random(),
        config.name(),
        config.advertisedAddresses().peerUrls(),
        config.advertisedAddresses().clientUrls(),
        false,
        incarnation(),
        Feature.NEWEST_COMMAND_VERSION);
  }

  @Override
  public String damage() {
    return visiblePhase() instanceof Phase.Damaged(_, var finding) ? finding : "";
  }

  @Override
  public Optional<String> rootHash() {
    return rootHash;
  }

  @Override
  public PeerCredentials credentials() {
    return rootHash.isEmpty()
        ? peerToken()
        : peerToken().and(PeerCredentials.password(AuthState.ROOT, config.guards().rootPassword()));
  }

  /** Reads the file each time, because it can be replaced. */
  PeerCredentials peerToken() {
    var file = config.guards().peerTokenFile();
    try {
      return file.isPresent() ? PeerCredentials.tokenIn(file.get()) : PeerCredentials.NONE;
    } catch (IOException e) {
      if (tokenWarning.due()) {
        LOG.warnf(
            "--peer-token-file: cannot read %s: %s", file.get(), FileErrors.reason(file.get(), e));
      }
      return PeerCredentials.NONE;
    }
  }

  PeerCredentials memberCredentials() {
    return group()
        .map(group -> PeerCredentials.member(group.secret()))
        .orElse(PeerCredentials.NONE);
  }

  PeerCredentials observerCredentials() {
    return group().map(RaftGroup::observerCredentials).orElse(PeerCredentials.NONE);
  }

  /** Whether clients need more than the network, so that those of the peer port do, too. */
  boolean isClosed() {
    return !config.guards().peerOpen()
        && (config.guards().clients() != Clients.ANYBODY || users().enabled());
  }

  /** Whether a running member tells members from strangers. */
  boolean guardsPeers() {
    if (group().isEmpty()) {
      return false;
    }
    // A new or refilled member passes through the cluster's past, in which it was open.
    if (isRefilled()) {
      return !config.guards().peerOpen();
    }
    return cluster().member(memberId()).filter(self -> self.incarnation() != 0).isPresent()
        ? isClosed()
        : joinedGuarded && !config.guards().peerOpen();
  }

  /** Whether the member passes through its cluster's past, in which it may have been open. */
  boolean isRefilled() {
    return group().filter(group -> group.replica().standing().isRefilled()).isPresent();
  }

  AuthState users() {
    return group().map(group -> group.store().auth()).orElse(AuthState.NONE);
  }

  JoinRequest joinRequest() {
    return JoinRequest.newBuilder()
        .setIncarnation(incarnation())
        .setName(config.name())
        .addAllPeerUrls(config.advertisedAddresses().peerUrls())
        .addAllClientUrls(config.advertisedAddresses().clientUrls())
        .setFormat(Feature.NEWEST_COMMAND_VERSION)
        .build();
  }

  @Override
  public boolean isForming() {
    return visiblePhase() instanceof Phase.Running running
        && running.identity().isForming(running.group().store().cluster());
  }

  @Override
  public boolean joining() {
    return visiblePhase() instanceof Phase.Joining;
  }

  @Override
  public String joinRefusal() {
    return visiblePhase() instanceof Phase.Joining joining ? joining.joiner().refusal() : "";
  }

  @Override
  public Optional<RaftGroup> group() {
    return visiblePhase() instanceof Phase.Running running
        ? Optional.of(running.group())
        : Optional.empty();
  }

  @Override
  public Optional<LocalMember> member() {
    return visiblePhase() instanceof Phase.Running running ? running.member() : Optional.empty();
  }

  /** Null while no member runs on this node. */
  RaftReplica replica() {
    return visiblePhase() instanceof Phase.Running running ? running.group().replica() : null;
  }

  @Override
  public ClusterState cluster() {
    return visiblePhase() instanceof Phase.Running running
        ? running.group().store().cluster()
        : ClusterState.EMPTY;
  }

  Reconfiguration.Running running() {
    return group()
        .map(
            group ->
                new Reconfiguration.Running(
                    group.replica(),
                    group.store().cluster(),
                    electionMillis(),
                    config.replication().membership()))
        .orElse(null);
  }

  LeaderAddresses.Standing leading() {
    return group()
        .map(group -> group.replica().status())
        .map(status -> new LeaderAddresses.Standing(status.leader(), status.term()))
        .orElse(new LeaderAddresses.Standing(0, 0));
  }

  long electionMillis() {
    return config.replication().electionTimeout().toMillis();
  }

  @Override
  public long removalMillis() {
    return 3 * electionMillis();
  }

  @Override
  public CompletableFuture<Optional<ApiError>> defragment() {
    return group()
        .map(group -> group.defragmentation().begin())
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.of(ApiError.STOPPED)));
  }

  @Override
  public void trimMemory(long keptBytes) {
    group().ifPresent(group -> group.replica().trimMemory(keptBytes));
  }

  @Override
  public boolean leaderIsShortOfSpace() {
    long leader = leading().leader();
    return leader == memberId()
        ? group().filter(group -> group.replica().isShortOfSpace()).isPresent()
        : peerMeters().isShortOfSpace(leader);
  }

  @Override
  public long leaderSilenceMillis() {
    long ticks = member().map(member -> member.replica().leaderSilenceTicks()).orElse(-1L);
    return ticks < 0 ? -1 : ticks * ReplicationSettings.TICK.toMillis();
  }

  @Override
  public long caughtUpAgoMillis() {
    return visiblePhase() instanceof Phase.Running running
        ? running.tasks().caughtUpAgoMillis()
        : -1;
  }
}
