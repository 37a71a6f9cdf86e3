package dev.kelvin.runtime;

import dev.kelvin.admin.AdminClient;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.membership.CatchUpCheck;
import dev.kelvin.membership.MemberRegistration;
import dev.kelvin.membership.MemberSearch;
import dev.kelvin.membership.NodeState;
import dev.kelvin.membership.Reconfiguration;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.space.LowSpaceHandover;
import dev.kelvin.task.PeriodicTask;
import dev.kelvin.task.RepeatedWarning;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** The periodic tasks of a running member. They share one thread, and do not block it. */
final class MemberTasks implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private static final long REGISTRATION_MILLIS = 100;
  private static final long SEARCH_MILLIS = 2_000;
  private static final long SPACE_MILLIS = 2_000;
  private static final long FORMING_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final NodeView node;
  private final AdminClient others;
  private final CatchUpCheck catchUp;
  private final MemberSearch search;
  private final MemberRegistration registration;
  private final LowSpaceHandover spaceHandover;
  private final SecretDistribution secret;
  private final Scrubber scrubber;
  final HashComparison hashes;
  final UserGate gate;
  private final long begunNanos = System.nanoTime();
  private final RepeatedWarning forming = new RepeatedWarning();

  /** Runs at each look at a member that has caught up and answers clients. */
  private final Runnable whenServing;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("kelvin-member").daemon().factory());

  MemberTasks(
      NodeView node,
      RaftGroup group,
      AdminClient others,
      Reconfiguration changes,
      UserGate gate,
      Runnable whenCaughtUp,
      Runnable whenServing,
      Consumer<Throwable> fatal) {
    this.gate = gate;
    this.whenServing = whenServing;
    secret = new SecretDistribution(group);
    hashes = new HashComparison(group.store(), node.memberId(), others);
    scrubber = new Scrubber(group, hashes, fatal);
    this.node = node;
    this.others = others;
    var replica = group.replica();
    catchUp =
        new CatchUpCheck(
            replica,
            () -> {
              whenCaughtUp.run();
              clusterChanged();
            });
    search =
        new MemberSearch(
            node.memberId(),
            node::cluster,
            node.config,
            others::identify,
            group.transport()::found);
    registration =
        new MemberRegistration(
            node::identity, node::cluster, node.config, replica, changes, search::shouldGiveWay);
    spaceHandover =
        new LowSpaceHandover(
            replica::status,
            replica.space()::isShort,
            this::askForSpace,
            changes::transferAsLeader);
  }

  void start() {
    scrubber.start(node.config.damage().checkInterval());
    PeriodicTask.start(
        timer, REGISTRATION_MILLIS, "The registration of this member", this::register);
    PeriodicTask.start(timer, SEARCH_MILLIS, "The search for members", this::searchIfCutOff);
    PeriodicTask.start(
        timer, SPACE_MILLIS, "The hand-over for want of disk space", spaceHandover::look);
  }

  /** Advances the registration now, instead of at the end of its period. For any thread. */
  void clusterChanged() {
    try {
      timer.execute(this::register);
    } catch (RejectedExecutionException closed) {
      LOG.debug("stopping: nothing to register");
    }
  }

  long caughtUpAgoMillis() {
    return catchUp.caughtUpAgoMillis();
  }

  private void register() {
    catchUp.check();
    registration.advance(caughtUpAgoMillis() >= 0);
    secret.advance(node.guardsPeers());
    if (caughtUpAgoMillis() >= 0) {
      gate.lock();
      if (serves()) {
        whenServing.run();
      }
    }
    if (node.isForming() && System.nanoTime() - begunNanos > FORMING_NANOS && forming.due()) {
      LOG.warnf(
          "serving no clients until all %d members of --initial-cluster are voters; so far: %s. If one cannot join, and no member has ever served a client, empty all data directories and start again",
          node.identity().initialVoters(),
          node.cluster().members().stream()
              .map(m -> m.name() + " at " + m.peerUrls() + (m.learner() ? " (learner)" : ""))
              .collect(Collectors.joining(", ")));
    }
  }

  /** A learner refuses most requests. It counts only if it is meant to stay one. */
  private boolean serves() {
    var state = node.state();
    return !node.isForming()
        && (state == NodeState.VOTER || (state == NodeState.LEARNER && !node.identity().promote()));
  }

  void searchAt(List<PeerAddress> addresses) {
    search.alsoAt(addresses);
  }

  /** Only a read shows that messages reach the leader. Its heartbeats arrive from any address. */
  private void searchIfCutOff() {
    if (!registration.isRegistered() || caughtUpAgoMillis() > SEARCH_MILLIS) {
      search.start();
    }
  }

  private void askForSpace(long member, Consumer<Optional<Boolean>> answer) {
    node.cluster()
        .member(member)
        .ifPresentOrElse(
            m -> others.status(m, said -> answer.accept(said.map(StatusResponse::getShortOfSpace))),
            () -> answer.accept(Optional.empty()));
  }

  @Override
  public void close() {
    timer.shutdownNow();
    scrubber.close();
    hashes.close();
  }
}
