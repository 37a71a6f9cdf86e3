package dev.kelvin.runtime;

import com.google.protobuf.ByteString;
import dev.kelvin.admin.AdminClient;
import dev.kelvin.admin.AdminService;
import dev.kelvin.admin.ClusterRecovery;
import dev.kelvin.admin.ClusterSurvey;
import dev.kelvin.admin.Invitations;
import dev.kelvin.admin.LeaderAddresses;
import dev.kelvin.admin.NodeAdmin;
import dev.kelvin.admin.SnapshotRestorer;
import dev.kelvin.admin.StatusReport;
import dev.kelvin.auth.PasswordHasher;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.ClusterSecret;
import dev.kelvin.datadir.DamageMark;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.EtcdLockout;
import dev.kelvin.datadir.Identity;
import dev.kelvin.datadir.Ids;
import dev.kelvin.datadir.OtherHistories;
import dev.kelvin.datadir.OwnerToken;
import dev.kelvin.datadir.StartException;
import dev.kelvin.datadir.Storage;
import dev.kelvin.error.ApiError;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.membership.Joiner;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.PeerAdmission;
import dev.kelvin.membership.Reconfiguration;
import dev.kelvin.peer.MemberProofs;
import dev.kelvin.peer.MessageDelivery;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.peer.PeerMeters;
import dev.kelvin.proto.care.ActivityResponse;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.Vitals;
import dev.kelvin.proto.peer.JoinResponse;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.tls.ChannelSecurity;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Runs a node: reads its data directory, founds or joins a cluster, runs the member, and stops it
 * when the cluster has removed it. With an empty disk, a node founds a cluster only if {@link
 * NodeConfig#bootstrap} or the admin service says so.
 */
public final class NodeRuntime extends NodeView implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private final Consumer<Throwable> fatal;
  private final DataDirectory directory;
  private final long awayMillis;
  private final NodeLog nodeLog;

  /** One thread for the Raft core and all messages between members. */
  private final EventLoopGroup loops =
      new NioEventLoopGroup(1, new DefaultThreadFactory("kelvin-raft", true));

  private final AdminTasks tasks = new AdminTasks();
  private final PeerChannels channels = new PeerChannels(config.peerTls());
  private final AdminClient others =
      new AdminClient(channels, loops, this::memberCredentials, this::observerCredentials);
  private final Reconfiguration changes = new Reconfiguration(this::running, others, tasks.timer);
  private final Invitations invitations = new Invitations(this::cluster, others, tasks.timer);
  private final LeaderAddresses leaders =
      new LeaderAddresses(this::leading, this::cluster, others::status);
  private final PeerMeters peerMeters = new PeerMeters();
  private final MessageDelivery delivery;
  private final SnapshotRestorer restorer;
  private final NodeAdmin admin;
  private final StatusReport report;
  private final ClusterSurvey<StatusResponse> survey;
  private final ClusterSurvey<ActivityResponse> activitySurvey;
  private final PeerServer peerPort;

  private Runnable whenRemoved = () -> {};
  private int expectedVoters;

  /** Completes when the member has caught up and answers clients. */
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();

  /**
   * Starts a node. Returns when it serves or waits.
   *
   * @param fatal called when the node cannot go on; must end the process
   * @throws StartException if the node cannot start, with a message for the person who started it
   */
  public static NodeRuntime start(
      NodeConfig config, PasswordHasher passwords, Consumer<Throwable> fatal) {
    var directory = DataDirectory.open(config.dataDirectory(), config.storage().walDirectory());
    NodeRuntime node = null;
    try {
      node = new NodeRuntime(config, directory, passwords, fatal);
      node.begin();
      return node;
    } catch (RuntimeException e) {
      if (node == null) {
        directory.close();
      } else {
        node.close();
      }
      throw e;
    }
  }

  @Override
  public long awayMillis() {
    return awayMillis;
  }

  private NodeRuntime(
      NodeConfig config,
      DataDirectory directory,
      PasswordHasher passwords,
      Consumer<Throwable> fatal) {
    super(config, Phase.of(directory.identity()), passwords);
    this.admin = new NodeAdmin(this, others, passwords);
    this.directory = directory;
    awayMillis = directory.logAgeMillis();
    this.fatal =
        cause -> {
          try {
            DamageMark.note(directory, cause, config.damage().waitWhenDamaged());
          } finally {
            fatal.accept(cause);
          }
        };
    this.restorer = new SnapshotRestorer(this, directory, config.storage());
    this.nodeLog =
        new NodeLog(
            config.name(), this::cluster, this::memberId, this::clusterChanged, this::outvoted);
    FirstStep.check(config, identity());
    report = new StatusReport(this, directory, config);
    survey = ClusterSurvey.ofStatus(others, this::cluster, report);
    activitySurvey = ClusterSurvey.ofActivity(others, this::cluster, report);
    var service = new AdminService(report, this::cluster, changes, admin, tasks.executor);
    boolean certified = config.peerTls().admitsOnlyNodes();
    var proofs =
        new MemberProofs(
            () -> group().map(RaftGroup::secret).orElse(ByteString.EMPTY),
            () -> !certified && guardsPeers());
    this.delivery =
        new MessageDelivery(
            new PeerAdmission(this::identity, this::cluster), proofs, this::replica);
    this.peerPort =
        new PeerServer(
            config.listenPeer(),
            loops,
            delivery,
            this,
            service,
            peerMeters,
            config.peerTls(),
            new PeerRights(this, passwords, OwnerToken.create(directory)));
  }

  private void begin() {
    var identity = identity();
    LOG.infof(
        "%s: peers on %s, data in %s, incarnation %016x",
        config.name(),
        PeerAddress.list(config.listenPeer()),
        directory.path(),
        identity.incarnation());
    if (identity.isMember()) {
      EtcdLockout.impose(directory.path());
    }
    if (identity.removed()) {
      sayRemoved();
    } else if (identity.isMember()) {
      LOG.infof(
          "found on disk: member %016x of cluster %016x",
          identity.memberId(), identity.clusterId());
      if (!config.join().isEmpty()) {
        LOG.info("this node is a member already, so it does not ask to join");
      }
      restart();
    } else if (!new FirstStep(this, config, admin, others, channels, tasks)
        .take(report.restoredDigest())) {
      sayWaiting("found an empty disk");
    }
  }

  private void restart() {
    if (config.damage().checkInterval().isZero()) {
      DamageMark.forgetChecksum(directory);
    }
    try {
      OtherHistories.finish(directory, identity(), config.storage());
      if (identity().recovering() != 0) {
        completeRecovery();
      }
      var opened = open(identity());
      try {
        CopyCheck.refuseBesideOriginal(config, identity(), opened, others);
      } catch (StartException e) {
        opened.close();
        throw e;
      }
      run(opened, false);
    } catch (StartException e) {
      if (!e.isDamage() || !config.damage().waitWhenDamaged()) {
        throw e;
      }
      // The remedy in the message is for nodes that nobody replaces.
      var finding = e.getMessage().split("; |\\. Put", 2)[0];
      LOG.errorf("%s; waiting to be replaced", finding);
      phase = new Phase.Damaged(identity(), finding);
    }
  }

  private void sayWaiting(String why) {
    LOG.infof(
        "%s; waiting to be told what to do: start with --bootstrap to found a cluster, or with --join ADDRESS to join one",
        why);
  }

  private void sayRemoved() {
    LOG.errorf(
        "member %016x was removed from cluster %016x: its data in %s are of no further use. To come back as a new member, have them set aside (kelvin admin set-aside) or empty the directory, then join",
        memberId(), clusterId(), directory.path());
    whenRemoved.run();
  }

  /**
   * Sets an action that runs when the cluster has removed this node. If that is already so, it runs
   * at once.
   */
  public synchronized void whenRemoved(Runnable action) {
    whenRemoved = action;
    if (identity().removed()) {
      action.run();
    }
  }

  /**
   * Runs an action when this node can serve requests: when it has applied everything that the
   * cluster had acknowledged. The action must not block. If that is already so, it runs at once.
   */
  public void whenCaughtUp(Runnable action) {
    caughtUp.thenRun(action);
  }

  @Override
  public synchronized void expectVoters(int voters) {
    expectedVoters = voters;
  }

  @Override
  public synchronized void found(long clusterId, Optional<String> rootHash) {
    if (!(phase instanceof Phase.Waiting)) {
      return;
    }
    Storage.makeRoom(directory, config.storage());
    var self = founder();
    LOG.infof("founding cluster %016x as member %016x", clusterId, self.id());
    directory.clear(incarnation());
    Storage.found(directory, config.storage(), clusterId, self, rootHash);
    founded(clusterId, self);
  }

  @Override
  public synchronized void founded(long clusterId, Member self) {
    if (phase instanceof Phase.Waiting) {
      enter(
          Identity.founder(incarnation(), clusterId, self.id()).withInitialVoters(expectedVoters),
          true);
      expectedVoters = 0;
    }
  }

  @Override
  public synchronized void ask(List<PeerAddress> members, PeerCredentials credentials) {
    if (phase instanceof Phase.Waiting(var identity)) {
      Storage.makeRoom(directory, config.storage());
      var joiner =
          new Joiner(members, credentials, this::joinRequest, this::joined, this::renew, channels);
      phase = new Phase.Joining(identity, joiner);
      joiner.start(this::die);
    } else if (phase instanceof Phase.Joining(_, var joiner)) {
      joiner.members(members, credentials);
    } else if (phase instanceof Phase.Running running) {
      running.tasks().searchAt(members);
    }
  }

  /** Gives a node that joins a new incarnation, because the cluster no longer admits this one. */
  private synchronized void renew() {
    if (phase instanceof Phase.Joining(var old, var joiner)) {
      var identity = Identity.fresh(Ids.random());
      LOG.warnf(
          "incarnation %016x was removed before it had joined; asking as %016x",
          old.incarnation(), identity.incarnation());
      Storage.makeRoom(directory, config.storage());
      directory.save(identity);
      phase = new Phase.Joining(identity, joiner);
    }
  }

  private void joined(JoinResponse response) {
    Map<Long, String> seeds = new TreeMap<>();
    for (var member : response.getMembersList()) {
      if (member.getPeerUrlsCount() > 0) {
        seeds.put(member.getId(), member.getPeerUrls(0));
      }
    }
    synchronized (this) {
      if (!(phase instanceof Phase.Joining)) {
        return;
      }
      long roomBytes = Storage.roomBytes(directory, config.storage());
      directory.deleteDamaged(response.getClusterId(), bytes -> bytes > roomBytes);
      // Other files may have filled the disk since this node began to ask.
      Storage.makeRoom(directory, config.storage());
      LOG.infof(
          "let in as member %016x of cluster %016x",
          response.getMemberId(), response.getClusterId());
      directory.clear(incarnation());
      Storage.follow(directory, config.storage());
      joinedGuarded = response.getDemandsProof();
      if (!response.getSecret().isEmpty()) {
        new ClusterSecret(directory, response.getClusterId()).accept(response.getSecret());
      }
      enter(
          new Identity(
              incarnation(),
              response.getClusterId(),
              response.getMemberId(),
              response.getPromote(),
              false,
              0,
              0,
              seeds,
              response.getInitialVoters()),
          response.getOpen());
    }
  }

  /**
   * Makes this node a member. The identity is saved when the member's data is open. So after a
   * failure, the node still waits, and the next attempt begins anew.
   */
  private void enter(Identity next, boolean knowsUsers) {
    var opened = open(next);
    become(next);
    EtcdLockout.impose(directory.path());
    run(opened, knowsUsers);
  }

  private void become(Identity next) {
    directory.save(next);
    phase = Phase.of(next);
  }

  private RaftGroup open(Identity identity) {
    return RaftGroup.open(
        directory,
        config,
        identity,
        loops,
        delivery,
        this::noStream,
        peerMeters,
        nodeLog.events(fatal));
  }

  /**
   * @param knowsUsers as for {@link UserGate}
   */
  private synchronized void run(RaftGroup opened, boolean knowsUsers) {
    var identity = identity();
    LOG.infof(
        "log holds entries %d to %d, store has applied %d (revision %d)",
        opened.log().firstIndex(),
        opened.log().lastIndex(),
        opened.store().applied().index(),
        opened.store().revision());
    if (opened.removed(identity)) {
      opened.close();
      become(identity.asRemoved());
      sayRemoved();
      return;
    }
    // This can ask the DNS, which the threads of the group must not do.
    var _ = config.advertisedAddresses().peerUrlsOf(identity.memberId(), opened.store().cluster());
    var gate = new UserGate(opened, identity.memberId(), rootHash(), knowsUsers);
    var memberTasks =
        new MemberTasks(
            this,
            opened,
            others,
            changes,
            gate,
            this::hasCaughtUp,
            () -> caughtUp.complete(null),
            nodeLog.events(fatal)::fatal);
    // The group's threads need this phase as soon as they start.
    phase = new Phase.Running(identity, opened, memberTasks);
    OtherHistories.describe(directory).forEach(LOG::warn);
    opened.start(identity);
    memberTasks.start();
  }

  private void hasCaughtUp() {
    long cluster = clusterId();
    tasks.offer(() -> directory.deleteDamaged(cluster, _ -> true));
  }

  /** The part of the key for tokens that no snapshot has. */
  public ByteString tokenSecret() {
    return group().map(RaftGroup::secret).orElse(ByteString.EMPTY);
  }

  private void noStream(long member, Status why) {
    nodeLog.noStream(member, ChannelSecurity.reason(why));
    var self = identity();
    if (PeerAdmission.saysRemoved(why, self.memberId())) {
      tasks.offer(() -> removed(self));
    } else if (PeerAdmission.saysRecovered(why, self.clusterId())) {
      tasks.offer(() -> superseded(self, member));
    }
  }

  /**
   * Stops this member, because it could form a second cluster with others that come back. This is
   * not saved, so that a recovery by mistake does not end the old cluster for good.
   */
  private synchronized void superseded(Identity self, long informant) {
    if (phase instanceof Phase.Running running && running.identity().equals(self)) {
      nodeLog.superseded(self.clusterId(), informant);
      stopMember(running, self.asRemoved());
      whenRemoved.run();
    }
  }

  /**
   * Called on the apply thread. If this member was removed while it led, it may be the only one
   * that knows. The others may need its vote once more to learn it. So this member stops only after
   * three election timeouts, or when another member refuses it as removed ({@link #noStream}).
   */
  private void clusterChanged(ClusterState now) {
    var self = identity();
    if (now.removed().contains(self.memberId())) {
      tasks.offerAfter(Duration.ofMillis(removalMillis()), () -> removed(self));
    } else if (phase instanceof Phase.Running running) {
      running.tasks().clusterChanged();
    }
  }

  /**
   * Does the same as {@link #removed()}, unless the node has another identity by now. Its data may
   * have been set aside, and it may have joined again as a new member.
   */
  private synchronized void removed(Identity member) {
    if (identity().equals(member)) {
      removed();
    }
  }

  @Override
  public synchronized void removed() {
    if (phase instanceof Phase.Running running) {
      var next = running.identity().asRemoved();
      directory.save(next);
      stopMember(running, next);
      sayRemoved();
    }
  }

  private void outvoted(long sharedRevision) {
    var loser = phase;
    tasks.offer(() -> setHistoryAside(loser, sharedRevision));
  }

  /** Lets this member go on empty, because its history has lost against that of the cluster. */
  private synchronized void setHistoryAside(Phase loser, long sharedRevision) {
    if (phase != loser || !(phase instanceof Phase.Running running)) {
      return;
    }
    try {
      var seeds = new TreeMap<Long, String>();
      for (var member : cluster().members()) {
        member.peerUrls().stream().findFirst().ifPresent(url -> seeds.put(member.id(), url));
      }
      var next = running.identity().withSeeds(seeds).withInitialVoters(0);
      var store = running.group().store();
      boolean allApplied = store.applied().index() == running.group().log().lastIndex();
      var contents = OtherHistories.contents(sharedRevision, store.revision(), allApplied);
      directory.save(next);
      stopMember(running, next);
      OtherHistories.begin(directory, next, contents);
      OtherHistories.finish(directory, next, config.storage());
      run(open(next), false);
    } catch (RuntimeException e) {
      die(e);
    }
  }

  /** Stops the running member. Readers see the next phase before the group closes. */
  private void stopMember(Phase.Running running, Identity next) {
    running.tasks().close();
    phase = Phase.of(next);
    running.group().close();
  }

  @Override
  public synchronized void setAside() {
    if (phase instanceof Phase.Removed || phase instanceof Phase.Damaged) {
      var identity = identity().asRemoved();
      if (!directory.identity().removed()) {
        // Half of the data must not pass for a member after a crash.
        directory.save(identity);
      }
      var aside =
          phase instanceof Phase.Damaged
              ? directory.setDamagedAside(identity)
              : directory.setAside(identity);
      phase = Phase.of(directory.identity());
      LOG.infof("set the removed member's data aside in %s", aside);
      sayWaiting("empty disk with incarnation %016x".formatted(incarnation()));
    }
  }

  /**
   * Makes this member the only one of a new cluster. If the process crashes meanwhile, the next
   * start completes the recovery.
   */
  @Override
  public synchronized void recover(long newClusterId, long bump) {
    if (!(phase instanceof Phase.Running running)) {
      return;
    }
    Storage.checkRoomToRecover(directory, config.storage());
    LOG.warnf(
        "recovering: cluster %016x goes on as %016x with this member, %016x, alone",
        clusterId(), newClusterId, memberId());
    var next = running.identity().recoveringTo(newClusterId, bump);
    directory.save(next);
    stopMember(running, next);
    completeRecovery();
    run(open(identity()), false);
  }

  private void completeRecovery() {
    var identity = identity();
    ClusterRecovery.complete(directory, config.storage(), identity);
    become(identity.recovered());
    LOG.warnf("recovered as cluster %016x", clusterId());
  }

  @Override
  public void die(RuntimeException cause) {
    LOG.fatalf(cause, "%s cannot go on: %s", config.name(), cause.getMessage());
    fatal.accept(cause);
  }

  @Override
  public MemberChanges changes() {
    return changes;
  }

  @Override
  public void invite(String name, String address, Consumer<Optional<ApiError>> answer) {
    invitations.invite(name, address, answer);
  }

  @Override
  public void leader(Consumer<Optional<LeaderAddresses.Leader>> answer) {
    leaders.ask(answer);
  }

  @Override
  public CompletableFuture<Map<Long, StatusResponse>> statuses() {
    return survey.answers();
  }

  @Override
  public CompletableFuture<Map<Long, ActivityResponse>> activities() {
    return activitySurvey.answers();
  }

  @Override
  public void vitalsFrom(Supplier<Optional<Vitals>> source) {
    report.vitalsFrom(source);
  }

  @Override
  public SnapshotRestorer restorer() {
    return restorer;
  }

  @Override
  public PeerMeters peerMeters() {
    return peerMeters;
  }

  /**
   * Transfers leadership to the most suitable voter, if this node leads. Returns when this is done
   * or has failed, after two election timeouts at the latest. This node serves requests all the
   * time, also afterwards.
   */
  public void handOver() {
    changes.handOver();
  }

  /** Stops serving, fails all waiting requests, and makes everything that was applied durable. */
  @Override
  public void close() {
    synchronized (this) {
      var last = phase;
      if (last instanceof Phase.Stopping) {
        return;
      }
      phase = new Phase.Stopping(last);
      if (last instanceof Phase.Joining joining) {
        joining.joiner().close();
      }
      peerPort.close();
      if (last instanceof Phase.Running running) {
        running.tasks().close();
        // The group stays visible to readers, which learn from it that the node stops.
        running.group().close();
      }
    }
    tasks.close();
    survey.close();
    activitySurvey.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    directory.close();
    LOG.infof("%s: stopped", config.name());
  }
}
