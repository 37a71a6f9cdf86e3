package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message.AppendRequest;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower to whose log something is always on its way, because its disk is slow. */
class BusyFollowerTest {
  private long last;

  @Test
  void itsClientsWritesReachTheLeader() {
    var messages = new ArrayList<PeerMessage>();
    try (var follower = new SimulatedMember()) {
      var replica = follower.replica(messages::add);
      follower.disk.duringForces(() -> receiveEntry(replica));
      receiveEntry(replica);
      replica.propose(CommandKind.PUT, new byte[0], Runnable::run, new Unanswered());
      for (int sync = 0; sync < 3; sync++) {
        replica.logStep();
        replica.raftStep();
      }
      assertEquals(1, messages.stream().filter(PeerMessage.Forward.class::isInstance).count());
    }
  }

  private void receiveEntry(RaftReplica replica) {
    var entry = new Entry(last + 1, 1, EntryKind.NOOP, new byte[0]);
    var append = new AppendRequest(LEADER, 1, 1, last, last == 0 ? 0 : 1, 0, List.of(entry));
    last++;
    replica.receive(new PeerMessage.Consensus(append));
    replica.raftStep();
  }

  private static final class Unanswered implements Replica.Completion {
    @Override
    public void done(Outcome outcome) {
      throw new AssertionError(outcome);
    }

    @Override
    public void failed(Replica.Failure failure) {
      throw new AssertionError(failure);
    }
  }
}
