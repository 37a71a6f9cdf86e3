package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.memory.Plans;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.peer.PeerMessage.ForwardRefused;
import dev.kelvin.peer.PeerMessage.Reason;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message.AppendRequest;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A member with memory for four writes. Forwarded ones wait, because its log is busy. */
class ForwardedProposalsTest implements Replica.Completion {
  private static final byte[] WRITE = new byte[15 << 10];

  private final SimulatedMember member = new SimulatedMember();
  private final List<Reason> refusals = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();
  private final RaftReplica replica =
      member.replica(
          new ReplicaConfig(1, 77, 256, Plans.pool(64 << 10), 256, 100, 1 << 20, 0),
          message -> {
            if (message instanceof ForwardRefused refused) {
              refusals.add(refused.reason());
            }
          });

  ForwardedProposalsTest() {
    var entry = new Entry(1, 1, EntryKind.NOOP, new byte[0]);
    replica.receive(
        new PeerMessage.Consensus(new AppendRequest(LEADER, 1, 1, 0, 0, 0, List.of(entry))));
    replica.raftStep();
  }

  @AfterEach
  void close() {
    member.close();
  }

  @Override
  public void done(Outcome outcome) {
    throw new AssertionError(outcome);
  }

  @Override
  public void failed(Failure failure) {
    failures.add(failure);
  }

  private void forward(int writes) {
    for (int i = 0; i < writes; i++) {
      replica.receive(new Forward(3, 1, 1, false, new long[] {i}, List.of(WRITE)));
      replica.raftStep();
    }
  }

  private void write(int writes) {
    for (int i = 0; i < writes; i++) {
      replica.propose(CommandKind.PUT, WRITE, Runnable::run, this);
    }
  }

  @Test
  void theyLeaveAQuarterToTheMembersOwnWrites() {
    forward(5);
    write(2);
    assertEquals(List.of(Reason.OVERLOADED), refusals);
    assertEquals(List.of(Failure.TOO_MANY_REQUESTS), failures);
  }

  @Test
  void theMembersOwnWritesLeaveAQuarterToThem() {
    write(5);
    forward(2);
    assertEquals(List.of(Reason.OVERLOADED), refusals);
    assertEquals(List.of(Failure.TOO_MANY_REQUESTS), failures);
  }

  @Test
  void theirMemoryIsFreeAfterwards() {
    forward(4);
    replica.logStep();
    replica.raftStep();
    replica.tick();
    replica.raftStep();
    write(4);
    assertEquals(List.of(), failures);
  }
}
