package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.HardState;
import dev.kelvin.raft.Message.AppendRequest;
import dev.kelvin.raft.Message.Heartbeat;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower that has applied a membership change, in a cluster that writes nothing else. */
class AppliedMembershipTest {
  @Test
  void itsLogSaysThatTheChangeIsCommitted() {
    try (var follower = new SimulatedMember()) {
      var replica = follower.replica(_ -> {});
      var append = new AppendRequest(LEADER, 1, 1, 0, 0, 0, List.of(founding()));
      replica.receive(new PeerMessage.Consensus(append));
      replica.raftStep();
      replica.logStep();
      replica.receive(new PeerMessage.Consensus(new Heartbeat(LEADER, 1, 1, 1, 0)));
      replica.raftStep();
      replica.applyStep();
      assertEquals(1, follower.store.applied().index());
      assertEquals(0, follower.log.hardState().commit());
      replica.raftStep();
      replica.logStep();
      assertEquals(new HardState(1, LEADER, 1), follower.log.hardState());
    }
  }

  private static Entry founding() {
    var first = new Member(LEADER, "n2", List.of("http://n2:2380"), List.of(), false, 0, 1);
    var change = MemberChangeCodec.encode(new MemberChange.Found(7, first));
    var command = CommandCodec.standard().encode(CommandKind.MEMBER, LEADER, 0, 0, change);
    return new Entry(1, 1, EntryKind.MEMBERSHIP, command);
  }
}
