package dev.kelvin.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A member whose own disk finishes nothing any more, while the others' do. */
class HangingWritesTest {
  /** Lets time pass while one member's disk hangs. */
  private static void pass(Net net, long hanging, int ticks) {
    for (int i = 0; i < ticks; i++) {
      net.nodes.values().forEach(node -> node.raft.tick());
      for (int round = 0; round < 10; round++) {
        for (var node : net.nodes.values()) {
          if (node.id == hanging) {
            net.wire.addAll(node.take());
          } else {
            net.work(node);
          }
        }
        var due = List.copyOf(net.wire);
        net.wire.clear();
        due.forEach(net::deliver);
      }
    }
  }

  @Test
  void aLeaderWithHangingWritesHandsOver() {
    Net net = Net.ledBy1(3);
    net.propose(1, "a");
    pass(net, 1, 3);
    assertTrue(net.raft(1).overtaken());
    assertTrue(net.raft(1).isLeader(), "it may only be slow");
    net.raft(1).writesHang(true);
    pass(net, 1, 1);
    assertFalse(net.raft(1).isLeader());
    long next = net.raft(1).leader();
    assertTrue(net.raft(next).isLeader());
    net.propose(next, "b");
    pass(net, 1, 1);
    assertEquals(List.of("a", "b"), net.node(next).commands);

    net.raft(1).writesHang(false);
    net.settle();
    net.pass(20);
    assertTrue(net.raft(next).isLeader(), "its return disturbs nobody");
    assertEquals(List.of("a", "b"), net.node(1).commands);
  }

  @Test
  void aLeaderWithTheOnlySlowDiskHandsOver() {
    Net net = Net.ledBy1(3);
    for (int write = 0; net.raft(1).isLeader() && write < 10; write++) {
      net.propose(1, "a" + write);
      pass(net, 1, 35);
      net.settle();
    }
    assertFalse(net.raft(1).isLeader());
  }

  @Test
  void aLeaderWhoseWritesAllLagByAnElectionTimeoutHandsOver() {
    assertFalse(leadsAfterWrites(10, 0));
  }

  @Test
  void aLeaderWhoseWritesLagLittleOrSeldomStays() {
    assertTrue(leadsAfterWrites(5, 0));
    assertTrue(leadsAfterWrites(20, 20));
  }

  private static boolean leadsAfterWrites(int lagTicks, int pauseTicks) {
    Net net = Net.ledBy1(3);
    for (int write = 0; net.raft(1).isLeader() && write < 100; write++) {
      net.propose(1, "a" + write);
      pass(net, 1, lagTicks);
      net.settle();
      net.pass(pauseTicks);
    }
    return net.raft(1).isLeader();
  }

  @Test
  void aCandidateWaitsForItsOwnBallot() {
    Net net = Net.ledBy1(3);
    net.drop =
        message ->
            message.from() == 1 || (message instanceof Message.VoteRequest && message.from() == 3);
    pass(net, 2, 100);
    assertEquals(2, net.raft(2).term());
    net.settle();
    assertTrue(net.raft(2).isLeader());
  }

  @Test
  void aLeaderWithoutSuccessorStepsDown() {
    Net net = Net.ledBy1(3);
    net.propose(1, "a");
    pass(net, 1, 1);
    net.raft(1).writesHang(true);
    net.drop = message -> message instanceof Message.TimeoutNow;
    pass(net, 1, 9);
    assertTrue(net.raft(1).isLeader());
    pass(net, 1, 20);
    assertFalse(net.raft(1).isLeader());
    assertTrue(net.raft(2).isLeader() || net.raft(3).isLeader());
  }

  @Test
  void aLeaderWhoseVoteTheOthersNeedStays() {
    Net net = Net.ledBy1(2);
    net.propose(1, "a");
    pass(net, 1, 1);
    net.raft(1).writesHang(true);
    pass(net, 1, 50);
    assertTrue(net.raft(1).isLeader());
    net.raft(1).writesHang(false);
    net.settle();
    assertEquals(List.of("a"), net.node(2).commands);
  }

  @Test
  void aMemberDoesNotStandUntilItsDiskGoesOn() {
    Net net = Net.ledBy1(3);
    net.raft(2).writesHang(true);
    net.isolate(1);
    net.tick(2, 50);
    assertEquals(RaftStatus.Role.FOLLOWER, net.raft(2).status().role());
    net.raft(2).step(new Message.TimeoutNow(1, 2, 1));
    assertEquals(RaftStatus.Role.FOLLOWER, net.raft(2).status().role());
    net.raft(2).writesHang(false);
    net.tick(2, 1);
    assertEquals(RaftStatus.Role.PRE_CANDIDATE, net.raft(2).status().role());
  }

  @Test
  void leadershipGoesToNobodyWhoseDiskHangsUnnoticed() {
    Net net = Net.ledBy1(3);
    assertTrue(net.raft(1).transferLeadership(2));
    pass(net, 2, 5);
    assertEquals(RaftStatus.Role.FOLLOWER, net.raft(2).status().role());
    pass(net, 2, 10);
    net.settle();
    net.pass(20);
    assertTrue(net.raft(1).isLeader(), "nor does it take over when its disk goes on");
    assertEquals(1, net.raft(1).term());
  }
}
