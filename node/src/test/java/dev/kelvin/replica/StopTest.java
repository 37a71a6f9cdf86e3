package dev.kelvin.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StopTest {
  private static final int STOPS = 1_000;
  private static final int REQUESTS = 100;

  private final AtomicInteger answers = new AtomicInteger();

  @Test
  void everyRequestIsAnsweredThatComesWhileTheReplicaStops() throws Exception {
    try (var member = new SimulatedMember()) {
      for (int i = 0; i < STOPS; i++) {
        var replica = member.replica(_ -> {});
        var begun = new CountDownLatch(1);
        var client = Thread.ofPlatform().start(() -> ask(replica, begun));
        begun.await();
        replica.stop();
        replica.raftStep();
        client.join();
        assertEquals(2 * REQUESTS, answers.getAndSet(0), "answers at stop " + i);
      }
    }
  }

  @Test
  void aReaderWhoseExecutorHasEndedDoesNotPreventOtherAnswers() {
    try (var member = new SimulatedMember()) {
      var replica = member.replica(_ -> {});
      replica.barrier(
          _ -> {
            throw new RejectedExecutionException();
          },
          new Counted());
      replica.barrier(Runnable::run, new Counted());
      replica.propose(CommandKind.PUT, new byte[0], Runnable::run, new Counted());
      replica.stop();
      replica.raftStep();
      assertEquals(2, answers.get());
    }
  }

  private void ask(RaftReplica replica, CountDownLatch begun) {
    for (int i = 0; i < REQUESTS; i++) {
      replica.barrier(Runnable::run, new Counted());
      replica.propose(CommandKind.PUT, new byte[0], Runnable::run, new Counted());
      begun.countDown();
    }
  }

  private final class Counted implements Replica.Completion, Replica.Barrier {
    @Override
    public void done(Outcome outcome) {
      throw new AssertionError(outcome);
    }

    @Override
    public void reached() {
      throw new AssertionError("there is no leader");
    }

    @Override
    public void failed(Replica.Failure failure) {
      answers.incrementAndGet();
    }
  }
}
