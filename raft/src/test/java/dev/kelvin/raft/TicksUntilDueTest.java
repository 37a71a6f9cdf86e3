package dev.kelvin.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A caller that sleeps for {@link Raft#ticksUntilDue} delays no message. */
class TicksUntilDueTest {
  private final Net net = new Net();

  TicksUntilDueTest() {
    var members = Membership.of(List.of(1L, 2L), List.of());
    for (long id : members.voters()) {
      net.add(new RaftConfig(id, 100, 7, 1 << 20, 256, 16 << 20, 1 << 20, 1 << 20), members);
    }
    net.elect(1);
    net.pass(3);
  }

  /** Returns what a member sends at the tick that is due. It must send nothing before. */
  private Message sentWhenDue(long id) {
    net.tick(id, net.raft(id).ticksUntilDue() - 1);
    assertEquals(List.of(), net.collect(id));
    net.tick(id, 1);
    return net.collect(id).getFirst();
  }

  @Test
  void aLeaderSendsItsHeartbeat() {
    assertInstanceOf(Message.Heartbeat.class, sentWhenDue(1));
  }

  @Test
  void aFollowerCampaigns() {
    assertInstanceOf(Message.VoteRequest.class, sentWhenDue(2));
  }

  @Test
  void aFollowerCampaignsAfterALostConnection() {
    net.raft(2).leaderConnectionLost(1);
    assertInstanceOf(Message.VoteRequest.class, sentWhenDue(2));
  }
}
