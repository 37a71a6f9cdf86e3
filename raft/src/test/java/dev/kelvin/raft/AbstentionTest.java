package dev.kelvin.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that has forgotten counts only in a quorum of all voters. */
class AbstentionTest {
  private static void abstain(Net net, long member, boolean abstains) {
    for (long id = 1; id <= 3; id++) {
      net.raft(id).abstain(member, abstains);
    }
  }

  @Test
  void itsAcknowledgementsCommitNothing() {
    Net net = Net.ledBy1(3);
    abstain(net, 2, true);
    net.isolate(3);
    net.propose(1, "a");
    net.raft(1).readIndex(7);
    net.settle();
    assertEquals(net.raft(1).lastIndex(), net.peer(1, 2).match());
    assertEquals(List.of(), net.node(1).commands);
    assertEquals(List.of(), net.node(1).reads);
    assertFalse(net.raft(1).transferLeadership(2));

    abstain(net, 2, false);
    net.settle();
    assertEquals(List.of("a"), net.node(1).commands);
  }

  @Test
  void itsVoteElectsNobodyWhileAVoterIsAway() {
    Net net = Net.of(3);
    abstain(net, 2, true);
    net.isolate(3);
    net.pass(100);
    assertEquals(0, net.raft(1).leader());
    assertEquals(0, net.raft(2).leader());
  }

  @Test
  void allVotersElectTheLongestLog() {
    Net net = Net.ledBy1(3);
    net.isolate(2, 3);
    net.propose(1, "a");
    net.settle();
    abstain(net, 1, true);
    abstain(net, 2, true);
    net.heal();
    net.pass(100);
    assertTrue(net.raft(1).leadsByAll());
    assertEquals(List.of("a"), net.node(3).commands);

    abstain(net, 1, false);
    assertTrue(net.raft(1).isLeader());
    assertFalse(net.raft(1).leadsByAll());
  }

  @Test
  void itCountsItsLeaderAsItsVote() {
    Net net = Net.of(3);
    abstain(net, 3, true);
    net.isolate(3);
    net.elect(1);
    net.heal();
    net.pass(3);
    assertEquals(1, net.node(3).disk.hardState.vote());
  }

  @Test
  void aCandidateForgetsVotesWhenASessionOpens() {
    Net net = Net.of(5);
    net.isolate(3, 4, 5);
    var candidate = net.raft(1);
    candidate.step(new Message.TimeoutNow(2, 1, 0));
    net.settle();
    assertEquals(1, net.node(2).disk.hardState.vote());
    candidate.reconnected(3);
    candidate.step(new Message.VoteResponse(3, 1, candidate.term(), false, true));
    assertFalse(candidate.isLeader());
    candidate.step(new Message.VoteResponse(4, 1, candidate.term(), false, true));
    assertTrue(candidate.isLeader());
  }
}
