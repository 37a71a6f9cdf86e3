package dev.kelvin.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and writes at a follower in one round trip, and reads that wait for no earlier round. */
class ShortcutsTest {
  private static Net group(int voters) {
    var net = Net.founded(voters);
    net.nodes.values().forEach(node -> node.raft.allowShortcuts(true));
    net.settle();
    return net;
  }

  /** The member does all its work. Its messages arrive, and nobody acts on them yet. */
  private static void hop(Net net, long member) {
    net.work(net.node(member));
    deliver(net);
  }

  private static void deliver(Net net) {
    net.wire.forEach(net::deliver);
    net.wire.clear();
  }

  /** Returns whether member 2 applies a command before the leader has got any answer. */
  private static boolean writesInOneHop(Net net) {
    net.propose(1, "a");
    hop(net, 1);
    net.work(net.node(2));
    net.wire.clear();
    return net.node(2).commands.contains("a");
  }

  private static boolean readsInTwoHops(Net net, long member) {
    net.raft(member).readIndex(10);
    hop(net, member);
    hop(net, 1);
    net.collect(member);
    return !net.node(member).reads.isEmpty();
  }

  private static void assertOrdinary(Net net) {
    assertFalse(writesInOneHop(net));
    assertFalse(readsInTwoHops(net, 2));
    net.heal();
    net.pass(3);
    assertEquals(List.of("a"), net.node(2).commands);
    assertTrue(net.node(2).reads.getFirst().index() > 0);
  }

  @Test
  void readsSeeWhatOnlyAFollowerKnowsToBeCommitted() {
    var net = group(3);
    net.drop = Message.AppendResponse.class::isInstance;
    assertTrue(writesInOneHop(net));
    assertTrue(readsInTwoHops(net, 3));
    net.raft(1).readIndex(10);
    net.settle();
    assertEquals(List.of(), net.node(1).commands);
    for (long member : List.of(1L, 3L)) {
      assertEquals(net.node(2).applied, net.node(member).reads.getFirst().index());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void nothingIsCommittedBeforeBothHaveSynced(long first) {
    var net = group(3);
    net.isolate(3);
    long before = net.raft(2).status().commit();
    net.propose(1, "a");
    net.collect(1);
    deliver(net);
    hop(net, first);
    net.collect(1);
    deliver(net);
    net.collect(2);
    assertEquals(before, net.raft(2).status().commit());
  }

  @Test
  void anEntryOfAnotherLeaderAtTheSameIndexIsNotCommitted() {
    var net = group(3);
    net.isolate(1);
    net.propose(1, "lost");
    net.settle();
    net.raft(1).step(new Message.Synced(2, 1, net.raft(1).term() + 1, net.raft(1).lastIndex()));
    net.settle();
    assertEquals(List.of(), net.node(1).commands);
  }

  @Test
  void aTransferToTheThirdMemberKeepsTheWrite() {
    var net = group(3);
    net.isolate(3);
    assertTrue(writesInOneHop(net));
    net.isolate(2);
    net.raft(1).transferLeadership(3);
    net.pass(2);
    assertTrue(net.raft(3).isLeader());
    assertEquals(List.of("a"), net.node(3).commands);
  }

  @Test
  void aHeartbeatMakesUpForALostAnnouncement() {
    var net = group(3);
    net.drop = Message.Synced.class::isInstance;
    net.propose(1, "a");
    net.pass(2);
    assertEquals(List.of("a"), net.node(2).commands);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 5})
  void otherSizesGoTheOrdinaryWay(int voters) {
    assertOrdinary(group(voters));
  }

  @Test
  void aGroupWithALearnerGoesTheOrdinaryWay() {
    var net = group(3);
    net.change(1, "learner 4");
    net.settle();
    assertOrdinary(net);
  }

  @Test
  void aGroupThatChangesGoesTheOrdinaryWay() {
    var net = group(3);
    net.drop = Message.AppendResponse.class::isInstance;
    net.change(1, "voter 4");
    assertOrdinary(net);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readsGoOnIfOneFollowerFailsAndThenTheDiskOfTheOther(boolean connectionBreaks) {
    var net = group(3);
    net.isolate(3);
    if (connectionBreaks) {
      net.raft(1).peerUnreachable(3);
    } else {
      net.propose(1, "a");
      net.pass(20);
    }
    net.drop = net.drop.or(Message.AppendResponse.class::isInstance);
    net.propose(1, "never committed");
    net.settle();
    net.raft(1).readIndex(10);
    net.settle();
    assertEquals(net.node(1).applied, net.node(1).reads.getFirst().index());
  }

  /** Lets time pass in which the followers finish no write. Returns the index of a read then. */
  private static long readWhileFollowersAreFull(Net net) {
    for (int tick = 0; tick < 30; tick++) {
      if (tick == 25) {
        net.raft(1).readIndex(10);
      }
      net.tick(1, 1);
      hop(net, 1);
      net.collect(2);
      net.collect(3);
      deliver(net);
    }
    return net.node(1).reads.isEmpty() ? -1 : net.node(1).reads.getFirst().index();
  }

  @Test
  void readsGoOnIfNoFollowerCanWriteWhatWasAnnounced() {
    var net = group(3);
    net.propose(1, "never committed");
    assertEquals(net.node(1).applied, readWhileFollowersAreFull(net));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noReadMissesWhatOneOfThemHasCommittedBefore(boolean itAnswers) {
    var net = group(3);
    net.drop = m -> m instanceof Message.AppendResponse || (!itAnswers && m.from() == 2);
    assertTrue(writesInOneHop(net));
    assertEquals(itAnswers ? net.node(2).applied : -1, readWhileFollowersAreFull(net));
  }

  @Test
  void aStrangerOrAnotherTermConfirmsNoRead() {
    var net = group(3);
    long term = net.raft(1).term();
    net.raft(1).step(new Message.ReadIndexRequest(9, 1, term, 10));
    net.raft(1).step(new Message.ReadIndexRequest(2, 1, term + 1, 11));
    assertFalse(net.collect(1).stream().anyMatch(Message.ReadIndexResponse.class::isInstance));
  }

  @Test
  void anAnswerConfirmsItsRoundAndTheEarlierOnesOnly() {
    var net = group(3);
    net.raft(1).limitReadRounds(3);
    for (long context = 1; context <= 4; context++) {
      net.raft(1).readIndex(context);
      assertEquals(context <= 3, !net.collect(1).isEmpty());
    }
    net.raft(1).step(new Message.HeartbeatResponse(2, 1, net.raft(1).term(), 2, 0));
    net.collect(1);
    assertEquals(
        List.of(1L, 2L), net.node(1).reads.stream().map(Effects.ReadState::context).toList());
  }
}
