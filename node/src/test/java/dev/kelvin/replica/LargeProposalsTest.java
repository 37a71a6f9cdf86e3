package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message.AppendRequest;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A follower whose clients write many values of 1 MiB at once. */
class LargeProposalsTest implements Replica.Completion {
  private static final int LARGE = 1 << 20;

  private final SimulatedMember follower = new SimulatedMember();
  private final List<byte[]> forwarded = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();
  private long lastRequest;
  private final RaftReplica replica =
      follower.replica(
          message -> {
            if (message instanceof Forward forward) {
              forwarded.addAll(forward.commands());
              lastRequest = forward.requests()[0];
            }
          });
  private int answers;

  LargeProposalsTest() {
    heartbeat();
    for (int i = 0; i < 50; i++) {
      put(LARGE);
    }
  }

  @AfterEach
  void close() {
    follower.close();
  }

  @Override
  public void done(Outcome outcome) {
    answers++;
  }

  @Override
  public void failed(Failure failure) {
    failures.add(failure);
  }

  private void put(int bytes) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFrom(new byte[bytes]));
    replica.propose(CommandKind.PUT, put.build().toByteArray(), Runnable::run, this);
    replica.raftStep();
  }

  private void heartbeat() {
    replica.receive(new PeerMessage.Consensus(new AppendRequest(LEADER, 1, 1, 0, 0, 0, List.of())));
    replica.raftStep();
  }

  private void apply(int index, byte[] command) {
    var entries = List.of(new Entry(index, 1, EntryKind.COMMAND, command));
    long previousTerm = index == 1 ? 0 : 1;
    var append = new AppendRequest(LEADER, 1, 1, index - 1, previousTerm, index, entries);
    replica.receive(new PeerMessage.Consensus(append));
    while (replica.raftStep() || replica.logStep() || replica.applyStep()) {
      continue;
    }
  }

  private void pass(int ticks) {
    for (int i = 0; i < ticks; i++) {
      replica.tick();
      heartbeat();
    }
  }

  @Test
  void aSmallWritePassesThem() {
    put(10);
    assertEquals(5, forwarded.size());
    assertTrue(forwarded.getLast().length < LARGE);
  }

  @Test
  void theNextOneFollowsWhenOneIsApplied() {
    var entry = new Entry(1, 1, EntryKind.COMMAND, forwarded.getFirst());
    replica.receive(
        new PeerMessage.Consensus(new AppendRequest(LEADER, 1, 1, 0, 0, 1, List.of(entry))));
    while (replica.raftStep() || replica.logStep()) {
      assertEquals(4, forwarded.size());
    }
    var woken = new AtomicBoolean();
    replica.mailbox().wokenBy(() -> woken.set(true));
    replica.applyStep();
    assertEquals(1, answers);
    assertTrue(woken.get(), "without waiting for a tick");
    replica.raftStep();
    assertEquals(5, forwarded.size());
  }

  @Test
  void aRefusalMakesRoomOnlyForOne() {
    var requests = new long[] {lastRequest};
    replica.receive(
        new PeerMessage.ForwardRefused(LEADER, 1, 1, PeerMessage.Reason.OVERLOADED, requests));
    pass(1);
    assertEquals(List.of(Failure.TOO_MANY_REQUESTS), failures);
    assertEquals(5, forwarded.size());
  }

  @Test
  void lostOnesHoldUpTheOthersForASecond() {
    pass(90);
    assertEquals(4, forwarded.size());
    pass(10);
    assertEquals(5, forwarded.size());
    apply(1, forwarded.getLast());
    assertEquals(9, forwarded.size());
  }

  @Test
  void aSlowClusterCarriesOutOnlyThoseWhoseClientsStillWait() {
    int applied = 0;
    while (applied < forwarded.size()) {
      pass(40);
      apply(applied + 1, forwarded.get(applied));
      applied++;
    }
    assertEquals(applied, answers);
    assertEquals(Collections.nCopies(50 - applied, Failure.TOO_MANY_REQUESTS), failures);
  }

  @Test
  void thoseThatWereNeverSentAreRefused() {
    pass(1000);
    int sent = forwarded.size();
    assertTrue(sent < 50);
    assertEquals(sent, Collections.frequency(failures, Failure.TIMEOUT));
    assertEquals(50 - sent, Collections.frequency(failures, Failure.TOO_MANY_REQUESTS));
  }
}
