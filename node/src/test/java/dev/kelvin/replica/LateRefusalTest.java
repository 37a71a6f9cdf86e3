package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.peer.PeerMessage.ForwardRefused;
import dev.kelvin.peer.PeerMessage.Reason;
import dev.kelvin.raft.Message.AppendRequest;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A slow leader refuses a proposal after the follower has restarted, or follows another leader. */
class LateRefusalTest implements Replica.Completion {
  private final SimulatedMember follower = new SimulatedMember();
  private final List<Forward> forwards = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();

  @AfterEach
  void close() {
    follower.close();
  }

  @Override
  public void done(Outcome outcome) {
    throw new AssertionError(outcome);
  }

  @Override
  public void failed(Failure failure) {
    failures.add(failure);
  }

  /** Starts a process, which forwards its first proposal. */
  private RaftReplica startAndPropose() {
    var replica =
        follower.replica(
            message -> {
              if (message instanceof Forward forward) {
                forwards.add(forward);
              }
            });
    replica.receive(new PeerMessage.Consensus(new AppendRequest(LEADER, 1, 1, 0, 0, 0, List.of())));
    replica.propose(CommandKind.PUT, new byte[0], Runnable::run, this);
    replica.raftStep();
    return replica;
  }

  private static void refuse(RaftReplica replica, Forward forward, Reason reason) {
    replica.receive(new ForwardRefused(LEADER, 1, forward.term(), reason, forward.requests()));
    // Proposals that are held are sent again within these ticks.
    for (int i = 0; i < 20; i++) {
      replica.tick();
      replica.raftStep();
    }
  }

  @Test
  void aWriteFailsOnlyByItsOwnRefusal() {
    startAndPropose();
    var restarted = startAndPropose();
    refuse(restarted, forwards.get(0), Reason.OVERLOADED);
    assertEquals(List.of(), failures);
    refuse(restarted, forwards.get(1), Reason.OVERLOADED);
    assertEquals(List.of(Failure.TOO_MANY_REQUESTS), failures);
  }

  @Test
  void aWriteThatAnEarlierLeaderRefusesGoesToTheNewOneAtOnce() {
    var replica = startAndPropose();
    replica.receive(new PeerMessage.Consensus(new AppendRequest(3, 1, 2, 0, 0, 0, List.of())));
    replica.raftStep();
    replica.receive(
        new ForwardRefused(LEADER, 1, 1, Reason.NOT_LEADER, forwards.getFirst().requests()));
    replica.raftStep();
    assertEquals(List.of(LEADER, 3L), forwards.stream().map(Forward::to).toList());
  }

  @Test
  void aWriteIsSentAgainOnlyAfterItsOwnRefusal() {
    startAndPropose();
    var restarted = startAndPropose();
    refuse(restarted, forwards.get(0), Reason.CHANGE_PENDING);
    assertEquals(2, forwards.size());
    refuse(restarted, forwards.get(1), Reason.CHANGE_PENDING);
    assertEquals(3, forwards.size());
  }
}
