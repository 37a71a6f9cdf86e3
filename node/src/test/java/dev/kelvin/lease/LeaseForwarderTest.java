package dev.kelvin.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.error.ApiError;
import dev.kelvin.lease.LeaseQuery.Times;
import dev.kelvin.server.FakeNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** Questions on a node that does not lead. */
class LeaseForwarderTest {
  private static final long TIMEOUT = 7_000;

  private record Call(long leader, List<LeaseQuery> asked, Lessor.Answer answer) {
    void done() {
      answer.done(asked.stream().map(ask -> new Times(ask.lease(), 60)).toList());
    }
  }

  private final FakeNode node = new FakeNode();
  private final Queue<Runnable> executor = new ArrayDeque<>();
  private final Executor asker = executor::add;
  private final Queue<Call> calls = new ArrayDeque<>();
  private final List<Object> answers = new ArrayList<>();
  private long clock = -5;
  private final LeaseForwarder forwarder =
      new LeaseForwarder(
          FakeNode.MEMBER,
          node.replica,
          new Lessor(node.replica, node.store, executor::add, () -> clock, 1000),
          (leader, asked, answer) -> calls.add(new Call(leader, asked, answer)),
          executor::add,
          () -> clock,
          TIMEOUT);

  LeaseForwarderTest() {
    node.replica.leader = 2;
  }

  private void run() {
    while (!executor.isEmpty()) {
      executor.poll().run();
    }
  }

  private void step() {
    forwarder.step();
    run();
  }

  private void ask(long lease) {
    ask(lease, true);
  }

  private void ask(long lease, boolean urgent) {
    forwarder.ask(
        new LeaseQuery(lease, true),
        urgent,
        asker,
        new LeaseTimes.Answer() {
          @Override
          public void done(Times times) {
            answers.add(times.seconds());
          }

          @Override
          public void refused(ApiError refusal) {
            answers.add(refusal);
          }
        });
    run();
  }

  private List<Long> asked() {
    return calls.peek().asked.stream().map(LeaseQuery::lease).toList();
  }

  @Test
  void whileOneCallIsUnderWayOthersGatherForTheNext() {
    ask(1);
    ask(2);
    ask(3);
    assertEquals(1, calls.size());
    assertEquals(List.of(1L), asked());
    calls.poll().done();
    run();
    assertEquals(List.of(2L, 3L), asked());
    assertEquals(2, calls.poll().leader);
    assertEquals(List.of(1L), answers);
  }

  @Test
  void unansweredRequestsAreSentAgainInOrderToTheNewLeader() {
    ask(1);
    ask(2);
    calls.poll().answer.unknown();
    run();
    assertTrue(calls.isEmpty(), "not at once");
    node.replica.leader = 3;
    step();
    assertEquals(List.of(1L, 2L), asked());
    assertEquals(3, calls.peek().leader);
    calls.poll().done();
    run();
    assertEquals(List.of(1L, 2L), answers);
  }

  @Test
  void withoutALeaderRequestsWaitUntilTheirTimeout() {
    node.replica.leader = 0;
    ask(1);
    clock += TIMEOUT - 1;
    step();
    assertEquals(List.of(), answers);
    clock += 1;
    step();
    assertEquals(List.of(ApiError.NO_LEADER), answers);
    node.replica.leader = 2;
    ask(2);
    clock += TIMEOUT;
    calls.poll().answer.unknown();
    step();
    assertEquals(List.of(ApiError.NO_LEADER, ApiError.TIMEOUT), answers);
    assertTrue(calls.isEmpty());
  }

  @Test
  void questionsWithoutAnAnswerAreBounded() {
    node.replica.leader = 0;
    for (int i = 0; i < LeaseForwarder.MAX_WAITING; i++) {
      ask(i);
    }
    assertEquals(List.of(), answers);
    ask(0);
    assertEquals(List.of(ApiError.TOO_MANY_REQUESTS), answers);
    node.replica.leader = 2;
    step();
    assertEquals(LeaseForwarder.MAX_CALL, asked().size());
    calls.poll().done();
    run();
    ask(0);
    assertEquals(LeaseForwarder.MAX_CALL + 1, answers.size());
  }

  @Test
  void aRenewalDoesNotWaitForABurstOfLists() {
    var callsBefore = new ArrayList<Integer>();
    for (int i = 0; i < 3; i++) {
      forwarder.inOrder(List::of, Runnable::run, _ -> callsBefore.add(calls.size()));
    }
    ask(1);
    assertEquals(3, callsBefore.size());
    assertEquals(List.of(1, 1), callsBefore.subList(1, 3));
  }

  @Test
  void waitingRequestsAreRefusedWhenTheNodeStops() {
    ask(1);
    ask(2);
    forwarder.close();
    run();
    assertEquals(List.of(ApiError.STOPPED, ApiError.STOPPED), answers);
    calls.poll().done();
    run();
    ask(3);
    assertEquals(List.of(ApiError.STOPPED, ApiError.STOPPED, ApiError.STOPPED), answers);
  }

  @Test
  void renewalsThatAreNotUrgentWaitForTheNextStepOrAnUrgentOne() {
    step();
    ask(1, false);
    assertTrue(calls.isEmpty());
    ask(2);
    assertEquals(List.of(1L, 2L), asked());
    ask(3, false);
    calls.poll().done();
    ask(4, false);
    assertTrue(calls.isEmpty());
    step();
    assertEquals(List.of(3L, 4L), asked());
    ask(5, false);
    step();
    calls.poll().done();
    assertEquals(List.of(5L), asked());
  }
}
