package dev.kelvin.replica;

import dev.kelvin.peer.MessageCodec;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.peer.PeerMessage.ForwardRefused;
import dev.kelvin.peer.PeerMessage.Reason;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.Raft;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.stream.LongStream;

/**
 * The proposals that other nodes have sent to this one. If it is the leader in their term, it
 * proposes them, otherwise it refuses them. Used only by the raft loop.
 *
 * <p>They count as memory until the next batch follows them into the log. The senders give up after
 * a timeout and send new proposals, so without a limit the queue could grow forever.
 */
final class ForwardedProposals {
  private final Raft raft;
  private final ProposalMemory.Share memory;
  private final Transport transport;
  private final SpaceAdmission admission;
  private final ArrayDeque<Forward> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private int waitingCommands;

  /** Bytes that the last call of {@link #propose} has passed to the log. */
  private long proposedBytes;

  ForwardedProposals(
      Raft raft, ProposalMemory.Share memory, Transport transport, SpaceAdmission admission) {
    this.raft = raft;
    this.memory = memory;
    this.transport = transport;
    this.admission = admission;
  }

  /** Number of commands that wait. */
  int size() {
    return waitingCommands;
  }

  void add(Forward forward) {
    int bytes = MessageCodec.size(forward);
    if (!memory.reserve(bytes)) {
      refuse(forward, Reason.OVERLOADED, forward.requests());
    } else {
      waiting.add(forward);
      waitingBytes += bytes;
      waitingCommands += forward.commands().size();
    }
  }

  /** Proposes or refuses everything that waits. */
  void propose() {
    for (var forward = waiting.poll(); forward != null; forward = waiting.poll()) {
      propose(forward);
    }
    memory.add(-proposedBytes);
    proposedBytes = waitingBytes;
    waitingBytes = 0;
    waitingCommands = 0;
  }

  private void propose(Forward received) {
    var forward = withRoom(received);
    if (forward.commands().isEmpty()) {
      return;
    }
    Raft.Accepted accepted;
    if (forward.term() != raft.term()) {
      accepted = Raft.Accepted.NOT_LEADER;
    } else if (forward.membership()) {
      accepted = raft.proposeMembership(forward.commands().getFirst());
    } else {
      accepted = raft.propose(forward.commands());
    }
    if (accepted != Raft.Accepted.YES) {
      var reason =
          switch (accepted) {
            case OVERLOADED -> Reason.OVERLOADED;
            case CHANGE_PENDING -> Reason.CHANGE_PENDING;
            default -> Reason.NOT_LEADER;
          };
      refuse(forward, reason, forward.requests());
    }
  }

  private void refuse(Forward forward, Reason reason, long[] requests) {
    transport.send(
        new ForwardRefused(forward.to(), forward.from(), forward.term(), reason, requests));
  }

  /**
   * If this member is the leader, refuses the commands for which there is no disk space. Returns
   * the other commands.
   */
  private Forward withRoom(Forward forward) {
    if (forward.term() != raft.term()
        || !raft.isLeader()
        || admission.takesAll(forward.commands())) {
      return forward;
    }
    var kept = new ArrayList<byte[]>(forward.commands().size());
    var keptRequests = LongStream.builder();
    var refused = LongStream.builder();
    for (int i = 0; i < forward.requests().length; i++) {
      var command = forward.commands().get(i);
      if (admission.refuses(command)) {
        refused.add(forward.requests()[i]);
      } else {
        kept.add(command);
        keptRequests.add(forward.requests()[i]);
      }
    }
    if (kept.size() == forward.commands().size()) {
      return forward;
    }
    refuse(
        forward,
        admission.makesRoom() ? Reason.CHANGE_PENDING : Reason.NO_SPACE,
        refused.build().toArray());
    return new Forward(
        forward.from(),
        forward.to(),
        forward.term(),
        forward.membership(),
        keptRequests.build().toArray(),
        kept);
  }
}
