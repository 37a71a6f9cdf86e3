package dev.kelvin.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DistantFollowerTest {
  private final SimulatedMember follower = new SimulatedMember();
  private final List<Message.ReadIndexRequest> requests = new ArrayList<>();
  private int answered;

  @AfterEach
  void close() {
    follower.close();
  }

  private RaftReplica start(long roundTripMicros) {
    follower.roundTripMicros = roundTripMicros;
    var replica =
        follower.replica(
            message -> {
              if (message instanceof PeerMessage.Consensus(Message.ReadIndexRequest request, _)) {
                requests.add(request);
              }
            });
    for (int i = 0; i < 10; i++) {
      replica.tick();
    }
    receive(replica, new Message.Heartbeat(SimulatedMember.LEADER, 1, 1, 0, 0));
    return replica;
  }

  private static void receive(RaftReplica replica, Message message) {
    replica.receive(new PeerMessage.Consensus(message));
    boolean busy = true;
    while (busy) {
      busy = replica.raftStep() || replica.logStep() || replica.applyStep();
    }
  }

  private void read(RaftReplica replica) {
    replica.barrier(
        Runnable::run,
        new Replica.Barrier() {
          @Override
          public void reached() {
            answered++;
          }

          @Override
          public void failed(Replica.Failure failure) {
            throw new AssertionError(failure);
          }
        });
    replica.raftStep();
  }

  private void answer(RaftReplica replica, long index) {
    var last = requests.getLast();
    receive(
        replica, new Message.ReadIndexResponse(last.to(), 1, last.term(), last.context(), index));
  }

  @ParameterizedTest
  @CsvSource({"100, 2", "2000, 8", "20000, 30"})
  void theLongerTheWayTheMoreReadsAreOnIt(long roundTripMicros, int sent) {
    var replica = start(roundTripMicros);
    for (int i = 0; i < 30; i++) {
      read(replica);
    }
    assertEquals(sent, requests.size());
  }

  @Test
  void aReadDoesNotWaitForEntriesThatANewLeaderHasDropped() {
    var replica = start(20_000);
    read(replica);
    answer(replica, 5);
    var first = new Entry(1, 2, EntryKind.NOOP, new byte[0]);
    receive(replica, new Message.AppendRequest(3, 1, 2, 0, 0, 1, List.of(first)));
    assertEquals(0, answered);
    answer(replica, 1);
    assertEquals(1, answered);
  }
}
