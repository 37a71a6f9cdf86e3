package dev.kelvin.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.StateMachine.Snapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseLinkTest implements Transport, Lessor.Answer {
  private static final long LEADER = 2;
  private static final List<LeaseQuery> ASKED =
      List.of(new LeaseQuery(7, false), new LeaseQuery(8, true));
  private static final List<LeaseQuery.Times> TIMES =
      List.of(new LeaseQuery.Times(3, 9), new LeaseQuery.Times(5, 5));

  private final ArrayDeque<PeerMessage.OfLeases> wire = new ArrayDeque<>();
  private final ArrayDeque<Lessor.Answer> calls = new ArrayDeque<>();
  private final List<Object> happened = new ArrayList<>();
  private long millis;
  private boolean leads = true;
  private final LeaseLink follower = link(1);
  private final LeaseLink leader = link(LEADER);

  private LeaseLink link(long member) {
    return new LeaseLink(
        member,
        0,
        this,
        (asked, answer) -> {
          assertEquals(ASKED, asked);
          if (leads) {
            answer.done(TIMES);
          } else {
            answer.unknown();
          }
        },
        (_, _, answer) -> {
          happened.add("call");
          calls.add(answer);
        },
        () -> millis);
  }

  private void pass(int steps) {
    for (int i = 0; i < steps; i++) {
      millis += LeaseForwarder.PERIOD;
      follower.step();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAnswerInTimeNeedsNoCall(boolean leading) {
    leads = leading;
    follower.ask(LEADER, ASKED, this);
    pass(4);
    leader.receive(wire.remove());
    follower.receive(wire.remove());
    pass(100);
    assertEquals(List.of(leading ? TIMES : "unknown"), happened);
  }

  @Test
  void aLateAnswerCountsOnceThoughItsCallHasFailed() {
    follower.ask(LEADER, ASKED, this);
    leader.receive(wire.remove());
    var late = wire.remove();
    pass(6);
    calls.remove().unknown();
    pass(6);

    follower.receive(late);
    follower.ask(LEADER, ASKED, this);
    follower.receive(late);

    assertEquals(List.of("call", TIMES), happened);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void withoutAnAnswerOnTheStreamOneCallDecides(boolean succeeds) {
    follower.ask(LEADER, ASKED, this);
    pass(100);

    if (succeeds) {
      calls.remove().done(TIMES);
    } else {
      calls.remove().unknown();
    }
    pass(1);
    leader.receive(wire.remove());
    follower.receive(wire.remove());

    assertEquals(List.of("call", succeeds ? TIMES : "unknown"), happened);
  }

  @Override
  public void done(List<LeaseQuery.Times> times) {
    happened.add(times);
  }

  @Override
  public void unknown() {
    happened.add("unknown");
  }

  @Override
  public void send(PeerMessage message) {
    wire.add((PeerMessage.OfLeases) message);
  }

  @Override
  public void sendSnapshot(InstallSnapshot message, Snapshot snapshot, SnapshotSent done) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void members(ClusterState cluster) {
    throw new UnsupportedOperationException();
  }
}
