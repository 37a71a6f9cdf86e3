package dev.kelvin.replica;

import dev.kelvin.peer.PeerMessage.ExposureRequest;
import dev.kelvin.peer.PeerMessage.ExposureResponse;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.Raft;
import dev.kelvin.store.model.StateMachine;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Lets linearizable reads go on while all members apply a long entry. An entry that no member has
 * shown to anybody need not be seen by a read. So reads that wait for entries ask all members how
 * far they are, and go on if none is further than this one. docs/internals/raft.md says why that is
 * safe. Used only by the raft loop.
 */
@NullMarked
final class EarlyReads {
  /** Entries are usually applied sooner, and then nobody is asked. */
  private static final int STALL_TICKS = 3;

  /** Members that have not answered by then are asked again. */
  private static final int ANSWER_TICKS = 50;

  private final long member;
  private final Raft raft;
  private final Reads reads;
  private final StateMachine stateMachine;
  private final Transport transport;

  /** The members that have yet to answer the last request. */
  private final Set<Long> awaited = new HashSet<>();

  private long context;
  private long coveredReads;
  private long highestIndex;
  private long stalledIndex = -1;
  private long nextRequestTick;

  /**
   * @param firstContext random, so that no answer to an earlier process counts
   */
  EarlyReads(
      long member,
      Raft raft,
      Reads reads,
      StateMachine stateMachine,
      Transport transport,
      long firstContext) {
    this.member = member;
    this.raft = raft;
    this.reads = reads;
    this.stateMachine = stateMachine;
    this.transport = transport;
    context = firstContext;
  }

  /** Asks the members if reads have waited for long enough. */
  void step(long now, long applied, CallbackBatch answers) {
    if (!reads.awaitApplied()) {
      return;
    }
    if (applied != stalledIndex) {
      stalledIndex = applied;
      nextRequestTick = now + STALL_TICKS;
    }
    var cluster = stateMachine.cluster();
    int removals = cluster.removed().size();
    // A lessor relies on having applied all entries of earlier leaders.
    if (now < nextRequestTick
        || !reads.hasCaughtUp(removals)
        || stateMachine.applied().term() != raft.term()
        || cluster.member(raft.leader()).isEmpty()) {
      return;
    }
    context++;
    coveredReads = reads.lastReady();
    highestIndex = 0;
    nextRequestTick = now + ANSWER_TICKS;
    awaited.clear();
    for (var other : cluster.members()) {
      if (other.id() != member) {
        awaited.add(other.id());
        transport.send(new ExposureRequest(member, other.id(), context, removals));
      }
    }
    decide(now, answers);
  }

  /**
   * Before it has caught up, a member cannot tell what its last process or a removed one showed.
   */
  void asked(ExposureRequest request) {
    long index =
        reads.hasCaughtUp(request.removals()) ? stateMachine.exposedIndex() : Long.MAX_VALUE;
    transport.send(new ExposureResponse(member, request.from(), request.context(), index));
  }

  void answered(ExposureResponse response, long now, CallbackBatch answers) {
    if (response.context() == context && awaited.remove(response.from())) {
      highestIndex = Math.max(highestIndex, response.index());
      decide(now, answers);
    }
  }

  private void decide(long now, CallbackBatch answers) {
    if (!awaited.isEmpty()) {
      return;
    }
    if (highestIndex <= stateMachine.applied().index()) {
      reads.releaseEarly(coveredReads, answers);
      nextRequestTick = now;
    } else {
      nextRequestTick = now + STALL_TICKS;
    }
  }
}
