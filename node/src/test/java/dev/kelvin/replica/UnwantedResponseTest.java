package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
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
import java.util.List;
import org.junit.jupiter.api.Test;

/** A write is applied, whether or not its response can be delivered. */
class UnwantedResponseTest {
  private static final Outcome TOO_LONG = new Outcome.Failed(ApiError.ANSWER_TOO_LONG);

  /** Has no memory for more than a revision. */
  private record Client(boolean abandoned, List<Object> answers) implements Replica.Completion {
    @Override
    public Outcome charge(Outcome outcome) {
      return TOO_LONG;
    }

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
  void noResponseIsKeptForAClientThatIsGoneOrHasNoMemory() {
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
      replica.propose(CommandKind.PUT, put(true), Runnable::run, new Client(true, answers));
      replica.propose(CommandKind.PUT, put(true), Runnable::run, new Client(false, answers));
      replica.propose(CommandKind.PUT, put(false), Runnable::run, new Client(false, answers));
      replica.raftStep();
      replica.receive(append(log));
      while (replica.raftStep() | replica.logStep() | replica.applyStep()) {
        continue;
      }
    }
    assertEquals(List.of(Failure.TIMEOUT, TOO_LONG, new Outcome.PutDone(4)), answers);
  }

  private static byte[] put(boolean previous) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setPrevKv(previous);
    return put.build().toByteArray();
  }

  /** Entries from the beginning of the log, all committed. */
  private static PeerMessage append(List<Entry> entries) {
    return new PeerMessage.Consensus(
        new AppendRequest(LEADER, 1, 1, 0, 0, entries.size(), List.copyOf(entries)));
  }
}
