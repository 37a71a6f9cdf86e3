package dev.kelvin.membership;

import dev.kelvin.config.MembershipRules;
import dev.kelvin.error.ApiError;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Forwards membership changes to the leader. On the leader, it checks and proposes them. */
public final class Reconfiguration implements MemberChanges {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** How long a change waits for a leader, in nanoseconds. */
  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(5);

  private static final long RETRY_MILLIS = 50;
  private static final long TRANSFER_LOOK_MILLIS = 2;

  /**
   * The parts of a running member that a change needs.
   *
   * @param electionMillis how long a transfer of leadership may take
   */
  public record Running(
      Replica replica, ClusterState cluster, long electionMillis, MembershipRules rules) {}

  /** Returns null while there is no replica. */
  private final Supplier<Running> self;

  private final LeaderClient leader;
  private final ScheduledExecutorService timer;

  /** Whether a change that was checked here has no outcome yet. */
  private final AtomicBoolean changing = new AtomicBoolean();

  public Reconfiguration(
      Supplier<Running> self, LeaderClient leader, ScheduledExecutorService timer) {
    this.self = self;
    this.leader = leader;
    this.timer = timer;
  }

  @Override
  public void change(MemberChange change, Answer answer) {
    route(change, answer, System.nanoTime() + PATIENCE);
  }

  private void route(MemberChange change, Answer answer, long deadline) {
    var running = self.get();
    if (running == null) {
      answer.refused(ApiError.failedPrecondition("this node is not a member of a cluster"));
      return;
    }
    var status = running.replica.status();
    if (status.leader() == status.member()) {
      lead(change, running, status, answer, deadline);
      return;
    }
    if (status.leader() == 0) {
      again(() -> route(change, answer, deadline), answer, ApiError.NO_LEADER, deadline);
      return;
    }
    leader.change(
        running.cluster,
        status.leader(),
        change,
        new Answer() {
          @Override
          public void done(Member member, List<Member> members) {
            answer.done(member, members);
          }

          @Override
          public void refused(ApiError refusal) {
            if (refusal.equals(ApiError.NOT_LEADER)) {
              again(() -> route(change, answer, deadline), answer, ApiError.NO_LEADER, deadline);
            } else {
              answer.refused(refusal);
            }
          }
        });
  }

  private void again(Runnable step, Answer answer, ApiError otherwise, long deadline) {
    if (System.nanoTime() > deadline) {
      answer.refused(otherwise);
    } else {
      later(step, RETRY_MILLIS, () -> answer.refused(ApiError.STOPPED));
    }
  }

  private void later(Runnable step, long millis, Runnable stopped) {
    try {
      timer.schedule(step, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      stopped.run();
    }
  }

  /** Makes a change that another node forwarded. Refuses it if this node does not lead. */
  public void changeAsLeader(MemberChange change, Answer answer) {
    var running = self.get();
    var status = running == null ? null : running.replica.status();
    if (status == null || status.leader() != status.member()) {
      answer.refused(ApiError.NOT_LEADER);
    } else {
      lead(change, running, status, answer, System.nanoTime() + PATIENCE);
    }
  }

  private void lead(
      MemberChange change, Running running, RaftStatus status, Answer answer, long deadline) {
    var refusal = MemberChangeChecks.check(change, running.cluster, status, running.rules);
    if (ApiError.UNHEALTHY.equals(refusal) && !status.settled()) {
      // This leader was elected just now. The other members may not have responded yet.
      again(() -> route(change, answer, deadline), answer, refusal, deadline);
    } else if (refusal != null) {
      // A learner repeats its request until it is in sync, so this refusal is not logged.
      if (!refusal.equals(ApiError.LEARNER_NOT_READY)) {
        LOG.warnf("refused %s: %s", change, refusal.text());
      }
      answer.refused(refusal);
    } else if (change instanceof MemberChange.Remove(long id) && id == status.member()) {
      // Another member takes over first. Otherwise the cluster would have to wait for an election.
      transferAsLeader(
          0,
          failed -> failed.ifPresentOrElse(answer::refused, () -> route(change, answer, deadline)));
    } else if (status.membersSettled() && begin(running)) {
      propose(MemberChangeChecks.limited(change, running.cluster, running.rules), running, answer);
    } else {
      // The change in progress may alter the result of the check.
      again(() -> route(change, answer, deadline), answer, ApiError.TIMEOUT, deadline);
    }
  }

  /** Begins a change, unless the members have changed since its check, or are being changed. */
  private boolean begin(Running checked) {
    if (!changing.compareAndSet(false, true)) {
      return false;
    }
    var now = self.get();
    boolean unchanged = now != null && now.cluster.equals(checked.cluster);
    changing.set(unchanged);
    return unchanged;
  }

  private void propose(MemberChange change, Running running, Answer answer) {
    running.replica.propose(
        CommandKind.MEMBER,
        MemberChangeCodec.encode(change),
        Runnable::run,
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            changing.set(false);
            switch (outcome) {
              case Outcome.MemberDone(var member, var cluster) ->
                  answer.done(member, cluster.members());
              case Outcome.Failed(var error) -> answer.refused(error);
              default -> throw new IllegalStateException("not of a member change: " + outcome);
            }
          }

          @Override
          public void failed(Replica.Failure failure) {
            changing.set(false);
            answer.refused(failure.error());
          }
        });
  }

  @Override
  public void transfer(long to, Consumer<Optional<ApiError>> answer) {
    var running = self.get();
    if (running == null) {
      answer.accept(
          Optional.of(ApiError.failedPrecondition("this node is not a member of a cluster")));
      return;
    }
    var status = running.replica.status();
    if (status.leader() == status.member()) {
      transferAsLeader(to, answer);
    } else if (status.leader() == 0) {
      answer.accept(Optional.of(ApiError.NO_LEADER));
    } else if (to == status.leader()) {
      answer.accept(Optional.empty());
    } else {
      leader.transfer(
          running.cluster,
          status.leader(),
          to,
          refusal -> {
            if (refusal.isPresent()) {
              answer.accept(refusal);
            } else {
              awaitNextLeader(running, status.leader(), deadline(running), answer);
            }
          });
    }
  }

  /** Waits until this node, too, knows who has taken over, and no longer than until a deadline. */
  private void awaitNextLeader(
      Running running, long previous, long deadline, Consumer<Optional<ApiError>> answer) {
    long now = running.replica.status().leader();
    if ((now != 0 && now != previous) || System.nanoTime() > deadline) {
      answer.accept(Optional.empty());
    } else {
      later(
          () -> awaitNextLeader(running, previous, deadline, answer),
          TRANSFER_LOOK_MILLIS,
          () -> answer.accept(Optional.empty()));
    }
  }

  private static long deadline(Running running) {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(running.electionMillis);
  }

  /**
   * Transfers leadership to the most suitable voter, if this node leads. Returns when this is done
   * or has failed, after two election timeouts at the latest.
   */
  public void handOver() {
    var running = self.get();
    var status = running == null ? null : running.replica.status();
    if (status == null
        || status.leader() != status.member()
        || status.membership().voters().size() < 2) {
      return;
    }
    var outcome = new CompletableFuture<Optional<ApiError>>();
    transfer(0, outcome::complete);
    try {
      outcome
          .get(2 * running.electionMillis, TimeUnit.MILLISECONDS)
          .ifPresentOrElse(
              refusal -> LOG.warnf("nobody takes leadership over: %s", refusal.text()),
              () -> LOG.info("handed leadership over"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.warnf("nobody takes leadership over: %s", e);
    }
  }

  public void transferAsLeader(long to, Consumer<Optional<ApiError>> answer) {
    var running = self.get();
    var status = running == null ? null : running.replica.status();
    if (status == null || status.leader() != status.member()) {
      answer.accept(Optional.of(ApiError.NOT_LEADER));
      return;
    }
    if (to == status.member()) {
      answer.accept(Optional.empty());
      return;
    }
    if (to != 0 && !status.membership().voters().contains(to)) {
      answer.accept(Optional.of(ApiError.BAD_TRANSFEREE));
      return;
    }
    var successor = to != 0 ? Optional.of(to) : MemberChangeChecks.successor(status);
    if (successor.isEmpty()) {
      answer.accept(Optional.of(ApiError.UNHEALTHY));
      return;
    }
    running.replica.transferLeadership(successor.get());
    watchTransfer(running, successor.get(), deadline(running), answer);
  }

  private void watchTransfer(
      Running running, long to, long deadline, Consumer<Optional<ApiError>> answer) {
    if (running.replica.status().leader() == to) {
      answer.accept(Optional.empty());
    } else if (System.nanoTime() > deadline) {
      answer.accept(Optional.of(ApiError.TRANSFER_TIMEOUT));
    } else {
      later(
          () -> watchTransfer(running, to, deadline, answer),
          TRANSFER_LOOK_MILLIS,
          () -> answer.accept(Optional.of(ApiError.TRANSFER_TIMEOUT)));
    }
  }
}
