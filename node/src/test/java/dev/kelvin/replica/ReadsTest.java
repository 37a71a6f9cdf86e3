package dev.kelvin.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.log.DurableLog;
import dev.kelvin.log.LogConfig;
import dev.kelvin.log.SimDisk;
import dev.kelvin.raft.Effects;
import dev.kelvin.raft.HardState;
import dev.kelvin.raft.Membership;
import dev.kelvin.raft.Message;
import dev.kelvin.raft.Raft;
import dev.kelvin.raft.RaftConfig;
import dev.kelvin.raft.RaftListener;
import dev.kelvin.raft.TermHistory;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class ReadsTest {
  private static final Replica.Barrier NOBODY =
      new Replica.Barrier() {
        @Override
        public void reached() {}

        @Override
        public void failed(Replica.Failure failure) {}
      };

  @Test
  void nothingIsLeftOfExpiredReadsWhoseIndexIsNotApplied() {
    try (var log =
        DurableLog.create(
            new SimDisk(1), new LogConfig(64 << 10, 1 << 10), new HardState(1, 0, 0), 0, 0)) {
      var raft =
          new Raft(
              RaftConfig.defaults(1),
              log,
              log.hardState(),
              Membership.of(List.of(1L, 2L), List.of()),
              0,
              TermHistory.EMPTY,
              RandomGenerator.getDefault(),
              new RaftListener() {});
      raft.step(new Message.Heartbeat(2, 1, 1, 0, 0));
      var reads = new Reads(1, 7, new ReplicaMeter(() -> 0));
      var answers = new CallbackBatch();
      reads.add(new Reads.Read(Runnable::run, NOBODY, 100));
      reads.ask(raft);
      reads.decided(new Effects.ReadState(7, 5), 0, answers);
      assertTrue(reads.awaitApplied());
      reads.expire(100, true, answers);
      assertFalse(reads.awaitApplied());
    }
  }
}
