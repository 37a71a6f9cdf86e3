package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message.AppendRequest;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.store.CommandKind;
import dev.kelvin.store.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Responses that nobody waits for would take memory that no budget limits. */
class AbandonedProposalTest {
  private record Client(boolean abandoned, List<Object> answers) implements Replica.Completion {
    @Override
    public void done(Outcome outcome) {
      answers.add(outcome);
    }

    @Override
    public void failed(Failure failure) {
      answers.add(failure);
    }
  }

  @Test
  void itIsAppliedWithoutAnOutcome() {
    var log = new ArrayList<Entry>();
    var answers = new ArrayList<Object>();
    try (var follower = new SimulatedMember()) {
      var replica =
          follower.replica(
              message -> {
                if (message instanceof Forward forward) {
                  for (var command : forward.commands()) {
                    log.add(new Entry(log.size() + 1, 1, EntryKind.COMMAND, command));
                  }
                }
              });
      replica.receive(append(List.of()));
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build().toByteArray();
      replica.propose(CommandKind.PUT, put, Runnable::run, new Client(true, answers));
      replica.propose(CommandKind.PUT, put, Runnable::run, new Client(false, answers));
      replica.raftStep();
      replica.receive(append(log));
      while (replica.raftStep() | replica.logStep() | replica.applyStep()) {
        continue;
      }
    }
    assertEquals(List.of(Failure.TIMEOUT, new Outcome.PutDone(3)), answers);
  }

  /** Entries from the beginning of the log, all committed. */
  private static PeerMessage append(List<Entry> entries) {
    return new PeerMessage.Consensus(
        new AppendRequest(LEADER, 1, 1, 0, 0, entries.size(), List.copyOf(entries)));
  }
}
