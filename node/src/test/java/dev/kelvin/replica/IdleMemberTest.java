package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message.AppendRequest;
import dev.kelvin.raft.Message.ReadIndexRequest;
import dev.kelvin.raft.Message.ReadIndexResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How often a follower has to be woken when it gets no input, and what must not wait for that. */
class IdleMemberTest {
  private final SimulatedMember follower = new SimulatedMember();
  private final List<PeerMessage> sent = new ArrayList<>();
  private final RaftReplica replica = follower.replica(sent::add);
  private int reads;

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

  private void read() {
    replica.barrier(
        Runnable::run,
        new Replica.Barrier() {
          @Override
          public void reached() {
            reads++;
          }

          @Override
          public void failed(Replica.Failure failure) {
            fail(failure.name());
          }
        });
    work();
  }

  private void work() {
    while (replica.raftStep()) {
      continue;
    }
  }

  /** The leader answers all requests for a read index at once. */
  private void answerReads(long index) {
    for (var message : sent) {
      if (message instanceof PeerMessage.Consensus(ReadIndexRequest request, _)) {
        replica.receive(
            new PeerMessage.Consensus(
                new ReadIndexResponse(LEADER, 1, 1, request.context(), index)));
      }
    }
    sent.clear();
    work();
  }

  @Test
  void theLastReadOfABurstDoesNotWaitForATick() {
    receiveCommittedEntry();
    writeAndApply();
    for (int i = 0; i < 3; i++) {
      read();
    }
    answerReads(1);
    answerReads(1);
    assertEquals(3, reads);
  }

  @Test
  void aReadThatTheLeaderCannotConfirmIsRepeatedWithTheNextTick() {
    receiveCommittedEntry();
    writeAndApply();
    read();
    answerReads(-1);
    assertEquals(List.of(), sent, "not at once");
    assertEquals(1, replica.awaitedTicks());
    replica.tick();
    work();
    answerReads(1);
    assertEquals(1, reads);
  }
}
