package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message.AppendRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How often a follower has to be woken when it gets no input. */
class IdleMemberTest {
  private final SimulatedMember follower = new SimulatedMember();
  private final RaftReplica replica = follower.replica(_ -> {});

  @AfterEach
  void close() {
    follower.close();
  }

  private void receiveCommittedEntry() {
    var entry = new Entry(1, 1, EntryKind.NOOP, new byte[0]);
    var append = new AppendRequest(LEADER, 1, 1, 0, 0, 1, List.of(entry));
    replica.receive(new PeerMessage.Consensus(append));
    replica.raftStep();
  }

  private void writeAndApply() {
    replica.logStep();
    replica.raftStep();
    replica.applyStep();
    replica.raftStep();
  }

  private int wakeUpsInHalfASecond() {
    int wakeUps = 0;
    for (int ticks = 0; ticks < 50; wakeUps++) {
      for (int left = replica.awaitedTicks(); left > 0; left--, ticks++) {
        replica.tick();
      }
      replica.raftStep();
    }
    return wakeUps;
  }

  @Test
  void itSleepsOnlyWhenItHasAppliedItsLog() {
    receiveCommittedEntry();
    assertEquals(50, wakeUpsInHalfASecond());
    writeAndApply();
    assertEquals(5, wakeUpsInHalfASecond());
  }

  @Test
  void itsStatusIsCurrentWhileItSleeps() {
    receiveCommittedEntry();
    writeAndApply();
    assertEquals(1, replica.status().commit());
  }
}
