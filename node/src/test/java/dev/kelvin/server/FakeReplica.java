package dev.kelvin.server;

import dev.kelvin.auth.Principal;
import dev.kelvin.raft.Membership;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/** A replica without a log. Every proposal is applied at once, unless a test wants otherwise. */
public final class FakeReplica implements Replica {
  /** ID of the leader; 0 for none. */
  public volatile long leader = FakeNode.MEMBER;

  /** The result of every proposal and barrier, unless null. */
  public volatile Failure failure;

  /** The result of every proposal, unless null. Such a proposal is not applied. */
  public volatile Outcome outcome;

  /** Whether proposals and barriers wait for {@link #release}. */
  public volatile boolean holdBack;

  /** Applies the proposals. */
  public volatile BiFunction<CommandKind, byte[], Outcome> store;

  /** Of the last proposal. */
  public volatile byte[] lastPayload;

  public volatile boolean lastLeaseQueryUrgent;

  /** Of the last proposal. */
  public volatile Principal lastClient;

  /** Number of proposals so far. */
  public final AtomicInteger proposals = new AtomicInteger();

  /** Number of barriers so far. */
  public volatile int barriers;

  private final Deque<Runnable> heldBack = new ConcurrentLinkedDeque<>();

  FakeReplica(FakeStore store) {
    this.store = store::apply;
  }

  @Override
  public void propose(
      CommandKind kind,
      Principal client,
      byte[] payload,
      Executor executor,
      Completion completion) {
    lastPayload = payload;
    lastClient = client;
    Runnable answer =
        () -> {
          if (failure != null) {
            completion.failed(failure);
          } else if (completion.abandoned()) {
            store.apply(kind, payload);
            completion.failed(Failure.TIMEOUT);
          } else {
            switch (outcome != null ? outcome : store.apply(kind, payload)) {
              case Outcome.Failed failed -> completion.rejected(failed, () -> payload);
              case Outcome applied -> completion.done(completion.charge(applied));
            }
          }
        };
    // A test that has seen the new count may call release(), which must find the proposal.
    synchronized (heldBack) {
      proposals.incrementAndGet();
      executeOrHoldBack(executor, answer);
    }
  }

  @Override
  public void barrier(Executor executor, Barrier barrier) {
    barriers++;
    executeOrHoldBack(
        executor,
        () -> {
          if (failure != null) {
            barrier.failed(failure);
          } else {
            barrier.reached();
          }
        });
  }

  private void executeOrHoldBack(Executor executor, Runnable task) {
    if (holdBack) {
      heldBack.add(() -> executor.execute(task));
    } else {
      executor.execute(task);
    }
  }

  /** Answers what was held back, in reverse order, because a replica promises no order. */
  public void release() {
    synchronized (heldBack) {
      for (var next = heldBack.pollLast(); next != null; next = heldBack.pollLast()) {
        next.run();
      }
    }
  }

  /** Answers the oldest of what was held back. Returns false if there is nothing. */
  public boolean releaseOldest() {
    var oldest = heldBack.pollFirst();
    if (oldest != null) {
      oldest.run();
    }
    return oldest != null;
  }

  @Override
  public void transferLeadership(long to) {
    leader = to;
  }

  @Override
  public long incarnation() {
    return 1;
  }

  @Override
  public RaftStatus status() {
    return new RaftStatus(
        FakeNode.MEMBER,
        leader == FakeNode.MEMBER ? RaftStatus.Role.LEADER : RaftStatus.Role.FOLLOWER,
        FakeNode.TERM,
        leader,
        10_000,
        10_000,
        1,
        10_000,
        Membership.of(List.of(FakeNode.MEMBER), List.of()),
        0,
        List.of(),
        true,
        true);
  }

  @Override
  public DiskTrouble diskTrouble() {
    return DiskTrouble.NONE;
  }

  @Override
  public long leaderSilenceTicks() {
    return 0;
  }
}
