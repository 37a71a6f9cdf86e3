package dev.kelvin.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.peer.MemberReports;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.history.LeaseExpiry.Reason;
import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.LeaseExpiries;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three members that tell each other about one lease of 10 s. */
@NullMarked
class LeaseHoldersTest {
  private static final long LEASE = 5;
  private static final long TTL_SECONDS = 10;

  private final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  private final Feed feed = new Feed(store);
  private final Map<Long, Node> running = new HashMap<>();
  private long nowMillis = 1_000_000;
  private long leader = 1;
  private long term = 1;

  private final class Node {
    final MemberReports reports;
    final LeaseHolders holders;
    final Holder client;
    boolean isCutOff;

    Node(long id, long maxSightings) {
      reports = new MemberReports(id, LeaseHoldersTest.this::send, store::cluster, () -> nowMillis);
      holders =
          new LeaseHolders(
              id,
              () -> status(id, isCutOff ? 0 : leader),
              store,
              store::cluster,
              reports,
              maxSightings);
      client = holders.holder("app", "10.0.0.%d:4000".formatted(id), Optional.empty());
      running.put(id, this);
    }

    void renew(long waitMillis) {
      var renewal = holders.begin(LEASE, client);
      pass(waitMillis);
      renewal.granted(TTL_SECONDS);
    }

    LeaseExpiry explain() {
      return holders.explain(LEASE, TTL_SECONDS);
    }
  }

  private RaftStatus status(long id, long knownLeader) {
    return new RaftStatus(
        id,
        RaftStatus.Role.FOLLOWER,
        term,
        knownLeader,
        0,
        0,
        0,
        0,
        store.cluster().membership(),
        0,
        List.of(),
        true,
        true);
  }

  private void send(PeerMessage message) {
    var to = running.get(message.to());
    if (to != null) {
      to.holders.hear(message.from(), to.reports.receive((PeerMessage.Report) message), nowMillis);
    }
  }

  private void pass(long millis) {
    for (long passed = 0; passed < millis; passed += LeaseHolders.PERIOD_MILLIS) {
      nowMillis += LeaseHolders.PERIOD_MILLIS;
      for (var node : running.values()) {
        node.reports.announce(DiskSizes.getDefaultInstance());
        node.holders.step();
      }
    }
  }

  private Node node(long id) {
    return Objects.requireNonNull(running.get(id));
  }

  @BeforeEach
  void grantAtTheThirdMember() {
    for (long id = 1; id <= 3; id++) {
      var member = new Member(id, "n" + id, List.of("http://n:" + id), List.of(), false, id, 1);
      feed.run(id == 1 ? new MemberChange.Found(7, member) : new MemberChange.Add(member));
      var _ = new Node(id, 100);
    }
    pass(1000);
    feed.run(Feed.grant(LEASE, TTL_SECONDS));
    node(3).holders.granted(LEASE, TTL_SECONDS, node(3).client);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aLeaseThatWasNeverRenewedNamesWhoGotIt() {
    pass(10_000);

    assertEquals(
        "lease 0000000000000005 (TTL 10 s) of user app at 10.0.0.3:4000 on member n3 expired: it was never renewed."
            + " It was granted 10.0 s earlier. The cluster had a leader, and renewals waited up to 0 ms",
        LeaseExpiries.explanation(node(1).explain()));
  }

  @Test
  void aRenewalAtAnotherMemberRightAfterTheGrantNamesTheHolder() {
    node(2).renew(0);
    pass(10_000);

    for (var node : running.values()) {
      assertEquals("n2", node.explain().getHolder().getMember());
      assertEquals(Reason.NO_RENEWAL, node.explain().getReason());
    }
  }

  @Test
  void aRenewalCountsBeforeTheStoreHasTheLeaseAndAgainstALateReportOfItsGrant() {
    node(2).holders.begin(77, node(2).client).granted(TTL_SECONDS);
    node(2).holders.begin(78, node(2).client).granted(TTL_SECONDS);
    pass(1000);
    feed.run(Feed.grant(77, TTL_SECONDS));
    node(3).holders.granted(77, TTL_SECONDS, node(3).client);
    pass(10_000);

    assertTrue(node(1).holders.explain(77, TTL_SECONDS).getRenewed());
    assertFalse(node(1).holders.explain(78, TTL_SECONDS).hasHolder(), "it never came to exist");
  }

  @Test
  void theNextLeaderKnowsTheClientOfOneThatHasFailed() {
    node(1).renew(0);
    pass(500);
    running.remove(1L);
    pass(11_000);

    assertEquals(Reason.MEMBER_LOST, node(2).explain().getReason());
    assertEquals("10.0.0.1:4000", node(2).explain().getHolder().getAddress());
  }

  @Test
  void aLeaderThatHasJustStartedLearnsOfTheOutageThoughTheLastRenewalSucceeded() {
    node(2).renew(0);
    running.keySet().retainAll(Set.of(2L));
    leader = 0;
    pass(9000);
    var restarted = new Node(1, 100);
    leader = 1;
    term++;
    node(2).renew(0);
    pass(11_000);

    assertEquals(Reason.NO_LEADER, restarted.explain().getReason());
    assertEquals(9000, restarted.explain().getLeaderlessMillis());
  }

  @Test
  void theStartOfAMemberIsNoOutage() {
    node(2).renew(0);
    var starting = new Node(3, 100);
    starting.isCutOff = true;
    term++;
    pass(8000);
    starting.isCutOff = false;
    pass(2000);

    running.values().forEach(node -> assertEquals(0, node.explain().getLeaderlessMillis()));
  }

  @Test
  void aPauseOfTheMemberCountsAsAWait() {
    node(2).renew(0);
    nowMillis += 8000;
    pass(2000);

    assertEquals(Reason.CLUSTER_SLOW, node(1).explain().getReason());
  }

  @Test
  void slowAnswersAreBlamedOnlyUntilATimelyRenewal() {
    node(2).renew(6000);
    pass(250);
    assertEquals(Reason.CLUSTER_SLOW, node(1).explain().getReason());

    node(2).renew(0);
    pass(10_000);
    assertEquals(Reason.NO_RENEWAL, node(1).explain().getReason());
  }

  @Test
  void aLateHolderIsShownByItsMemberBeforeAndForMinutesAfterItsRenewal() {
    var holders = node(2).holders;
    node(2).renew(0);
    pass(6500);
    assertEquals(List.of(), holders.lateLeases());
    pass(1500);
    assertEquals(1, holders.overdueLeases());
    assertEquals(0, node(1).holders.overdueLeases());

    for (int i = 0; i < 90; i++) {
      node(2).renew(0);
      pass(3000);
    }
    assertEquals(1, holders.lateRenewals());
    assertEquals(0, holders.overdueLeases());
    assertEquals(8000, holders.lateLeases().getFirst().getGapMillis());

    for (int i = 0; i < 11; i++) {
      node(2).renew(0);
      pass(3000);
    }
    assertEquals(List.of(), holders.lateLeases());
  }

  @Test
  void leasesThatAreOnlyGrantedLeaveRoomForOthersAndEndedOnesTakeNone() {
    var small = new Node(2, 4);
    store.listen(small.holders);
    for (long lease = 10; lease < 20; lease++) {
      feed.run(Feed.grant(lease, TTL_SECONDS));
      small.holders.granted(lease, TTL_SECONDS, small.client);
    }
    small.renew(0);

    assertTrue(small.explain().hasHolder());
    assertFalse(small.holders.explain(19, TTL_SECONDS).hasHolder());
    feed.run(Feed.revoke(LEASE));
    assertFalse(small.explain().hasHolder());
  }
}
