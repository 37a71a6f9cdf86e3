package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message.AppendRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower whose log waits for disk space, while its leader asks again and again. */
class FullLogTest {
  private static final int REQUESTS = 10_000;

  @Test
  void theAnswersThatWaitAreLimited() {
    var answers = new ArrayList<PeerMessage>();
    try (var follower = new SimulatedMember()) {
      var replica =
          follower.replica(
              message -> {
                if (message instanceof PeerMessage.Consensus) {
                  answers.add(message);
                }
              });
      var disk = follower.disk;
      disk.capacity(disk.used());
      var entry = new Entry(1, 1, EntryKind.COMMAND, new byte[64 << 10]);
      var append = new AppendRequest(LEADER, 1, 1, 0, 0, 0, List.of(entry));
      for (int i = 0; i < REQUESTS; i++) {
        replica.receive(new PeerMessage.Consensus(append));
        replica.raftStep();
      }
      replica.logStep();
      assertEquals(List.of(), answers);
      disk.capacity(Long.MAX_VALUE);
      replica.trySpaceAgain();
      replica.logStep();
      assertEquals(1, follower.log.lastIndex());
      int count = answers.size();
      assertTrue(count > 0 && count < REQUESTS, count + " answers");
    }
  }
}
