package dev.kelvin.replica;

import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.peer.PeerMessage.Reason;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.Raft;
import dev.kelvin.raft.Raft.Accepted;
import dev.kelvin.replica.PendingProposals.Pending;
import dev.kelvin.replica.Replica.Failure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Passes this node's proposals to the leader, which may be this node itself. A proposal is sent
 * again only if it is certainly in no log. This is known in two cases:
 *
 * <ul>
 *   <li>The leader refused the proposal.
 *   <li>An entry of a later term was applied, and the proposal still has no outcome. A leader
 *       accepts a forwarded proposal only in the term for which it was sent. After a leader has
 *       committed an entry of its own term, no entry of an earlier term can be added to the log.
 * </ul>
 *
 * <p>Used only by the raft loop.
 */
final class Proposer {
  private static final int MAX_FORWARD_BYTES = 1 << 20;

  private final long member;
  private final Raft raft;
  private final PendingProposals requests;
  private final Transport transport;
  private final SpaceAdmission admission;
  private final ReplicaMeter meter;
  private final ReplicaEvents events;
  private final LargeProposals large;
  private final ArrayDeque<Pending> fresh = new ArrayDeque<>();

  /**
   * Proposals that wait for a leader that accepts them, or for disk space. The limits of {@link
   * PendingProposals} bound their number.
   */
  private final ArrayDeque<Pending> held = new ArrayDeque<>();

  Proposer(
      long member,
      Raft raft,
      PendingProposals requests,
      Transport transport,
      SpaceAdmission admission,
      ReplicaMeter meter,
      ReplicaEvents events) {
    this.meter = meter;
    this.events = events;
    this.member = member;
    this.raft = raft;
    this.requests = requests;
    this.transport = transport;
    this.admission = admission;
    large = new LargeProposals(requests);
  }

  /**
   * Takes proposals for the next {@link #dispatch}, and the large ones for which there is room.
   * These never come alone, because their batches would keep the others waiting.
   */
  void take(Queue<Pending> arrived, int most) {
    for (int i = 0; i < most; i++) {
      var pending = arrived.poll();
      if (pending == null) {
        break;
      }
      if (!large.offer(pending)) {
        fresh.add(pending);
      }
    }
    large.release(fresh::add);
  }

  /** Whether {@link #take} would find room for a large proposal. */
  boolean largeDue() {
    return large.due();
  }

  /** Whether proposals wait for others to be applied. */
  boolean awaitsApplied() {
    return large.anyWaits();
  }

  /** The next {@link #dispatch} tries the held proposals again. */
  void retryHeld() {
    while (!held.isEmpty()) {
      fresh.addFirst(held.pollLast());
    }
  }

  /** Whether {@link #dispatch} has something to do. */
  boolean due() {
    return !fresh.isEmpty();
  }

  void dispatch(CallbackBatch answers) {
    if (fresh.isEmpty()) {
      return;
    }
    long leader = raft.leader();
    if (leader == 0) {
      fresh.forEach(this::hold);
      fresh.clear();
      return;
    }
    var batch = new ArrayList<Pending>(fresh.size());
    int bytes = 0;
    while (!fresh.isEmpty()) {
      var pending = fresh.poll();
      if (!requests.contains(pending.request)) {
        continue;
      }
      if (leader == member && admission.refuses(pending.command)) {
        if (admission.makesRoom()) {
          hold(pending);
        } else {
          fail(pending, Failure.NO_SPACE, answers);
        }
        continue;
      }
      if (pending.membership || bytes + pending.command.length > MAX_FORWARD_BYTES) {
        hand(leader, batch, false, answers);
        batch = new ArrayList<>();
        bytes = 0;
      }
      if (pending.membership) {
        hand(leader, List.of(pending), true, answers);
      } else {
        batch.add(pending);
        bytes += pending.command.length;
      }
    }
    hand(leader, batch, false, answers);
  }

  private void hand(long leader, List<Pending> batch, boolean membership, CallbackBatch answers) {
    if (batch.isEmpty()) {
      return;
    }
    var commands = new ArrayList<byte[]>(batch.size());
    for (var pending : batch) {
      commands.add(pending.command);
    }
    if (leader != member) {
      var numbers = new long[batch.size()];
      for (int i = 0; i < numbers.length; i++) {
        numbers[i] = batch.get(i).request;
        batch.get(i).sentTerm = raft.term();
      }
      transport.send(new Forward(member, leader, raft.term(), membership, numbers, commands));
      return;
    }
    var accepted =
        membership ? raft.proposeMembership(commands.getFirst()) : raft.propose(commands);
    for (var pending : batch) {
      if (accepted == Accepted.YES) {
        pending.sentTerm = raft.term();
      } else if (accepted == Accepted.OVERLOADED) {
        fail(pending, Failure.TOO_MANY_REQUESTS, answers);
      } else {
        hold(pending);
      }
    }
  }

  private void hold(Pending pending) {
    if (held.isEmpty()) {
      events.proposalsHeld();
    }
    held.add(pending);
  }

  /**
   * Called when the leader of this term has refused proposals. They are not in its log. A proposal
   * that was sent to another leader since then is skipped, because this is the answer to the first
   * attempt only.
   */
  void refused(long term, Reason reason, long[] refused, CallbackBatch answers) {
    for (long request : refused) {
      var pending = requests.get(request);
      if (pending != null && pending.sentTerm == term) {
        pending.sentTerm = 0;
        switch (reason) {
          case OVERLOADED -> fail(pending, Failure.TOO_MANY_REQUESTS, answers);
          case NO_SPACE -> fail(pending, Failure.NO_SPACE, answers);
          case NOT_LEADER, CHANGE_PENDING -> {
            if (term < raft.term()) {
              fresh.add(pending);
            } else {
              hold(pending);
            }
          }
        }
      }
    }
  }

  /**
   * Called when an entry of this term was applied. Proposals that were sent to earlier leaders and
   * have no outcome yet are lost, so they are sent again.
   */
  void termApplied(long term) {
    requests.forEach(
        pending -> {
          if (pending.sentTerm != 0 && pending.sentTerm < term) {
            pending.sentTerm = 0;
            fresh.add(pending);
          }
        });
  }

  /**
   * Called when a snapshot of this term has replaced the state. Nobody knows whether it contains
   * the proposals that were sent up to this term, so they fail.
   */
  void overtaken(long term, CallbackBatch answers) {
    requests.forEach(
        pending -> {
          if (pending.sentTerm != 0 && pending.sentTerm <= term) {
            fail(pending, Failure.TIMEOUT, answers);
          }
        });
  }

  void expire(long now, CallbackBatch answers) {
    var unsent = raft.leader() == 0 ? Failure.NO_LEADER : Failure.TOO_MANY_REQUESTS;
    large.expire(now, pending -> fail(pending, unsent, answers));
    requests.forEach(
        pending -> {
          if (pending.deadline <= now) {
            fail(pending, pending.sentTerm == 0 ? Failure.NO_LEADER : Failure.TIMEOUT, answers);
          }
        });
    held.removeIf(pending -> !requests.contains(pending.request));
  }

  void failAll(Failure failure, CallbackBatch answers) {
    requests.forEach(
        pending -> fail(pending, pending.sentTerm == 0 ? failure : Failure.TIMEOUT, answers));
    held.clear();
    fresh.clear();
  }

  private void fail(Pending pending, Failure failure, CallbackBatch answers) {
    var taken = requests.take(pending.request);
    if (taken != null) {
      if (failure == Failure.TIMEOUT || failure == Failure.NO_LEADER) {
        meter.proposalsFailed.increment();
      }
      taken.command = null;
      taken.fail(failure, answers);
    }
  }
}
