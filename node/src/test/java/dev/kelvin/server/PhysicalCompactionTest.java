package dev.kelvin.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.membership.NodeState;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.model.Outcome;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PhysicalCompactionTest {
  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 4);
  private final RequestHandler requests = Handlers.of(node, new Limits(1000, 8), pool);
  private final RecordedExchange answers = new RecordedExchange(false);

  /** Whatever is due is done at once. */
  private final Exchange exchange =
      new Exchange() {
        @Override
        public Executor executor() {
          return Runnable::run;
        }

        @Override
        public Caller caller() {
          return Caller.NOBODY;
        }

        @Override
        public boolean requiresLeader() {
          return false;
        }

        @Override
        public void done(Outcome outcome) {
          answers.done(outcome);
        }

        @Override
        public void refuse(ApiError error) {
          answers.refuse(error);
        }
      };

  @AfterEach
  void close() {
    pool.close();
  }

  private void compact(boolean physical) {
    var request = CompactionRequest.newBuilder().setRevision(1).setPhysical(physical).build();
    requests.writes().compact(request, exchange);
  }

  @Test
  void isAnsweredWhenTheRowsAreGone() {
    compact(true);
    assertEquals(List.of(), answers.answers());
    node.store.removal.accept(true);
    assertInstanceOf(Outcome.Done.class, answers.answer());
  }

  @Test
  void hasAnUnknownOutcomeWhenTheNodeStopsBefore() {
    compact(true);
    node.store.removal.accept(false);
    assertEquals(ApiError.TIMEOUT, answers.answer());
  }

  @Test
  void hasAnUnknownOutcomeWhenTheNodeLosesItsMember() {
    node.replica.holdBack = true;
    compact(true);
    node.replica.releaseOldest();
    assertEquals(1, node.replica.proposals.get());
    node.state = NodeState.REMOVED;
    node.replica.release();
    assertEquals(ApiError.TIMEOUT, answers.answer());
  }

  @Test
  void aRefusedOneWaitsForNothing() {
    node.replica.outcome = new Outcome.Failed(ApiError.COMPACTED);
    compact(true);
    assertEquals(ApiError.COMPACTED, answers.answer());
    assertNull(node.store.removal);
  }

  @Test
  void aCompactionThatIsNotPhysicalIsAnsweredAtOnce() {
    compact(false);
    assertInstanceOf(Outcome.Done.class, answers.answer());
    assertNull(node.store.removal);
  }
}
