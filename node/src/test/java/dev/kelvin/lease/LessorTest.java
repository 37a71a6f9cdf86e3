package dev.kelvin.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.lease.LeaseQuery.Times;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Feed;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Lease;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When leases end, and what renewals get. */
class LessorTest extends LessorFixture {
  /** Grants a lease of 2 s, and lets it expire until its end is proposed. */
  private void proposeExpiry() {
    become(1);
    grant(LEASE, 2);
    pass(1_950);
    clock += 100;
    lessor.step();
    confirm();
  }

  @Test
  void aLeaseEndsAfterItsTimeUnlessItIsRenewed() {
    become(1);
    grant(LEASE, 10);
    grant(8, 10);
    pass(6_000);
    assertEquals(new Times(10, 10), renew(LEASE));
    assertEquals(new Times(4, 10), look(8));
    pass(3_900);
    assertEquals(2, store.leases().size());
    pass(200);
    assertNull(store.lease(8));
    assertEquals(new Lease(LEASE, 10, 0), store.lease(LEASE));
    pass(5_700);
    assertEquals(1, store.leases().size());
    pass(400);
    assertEquals(0, store.leases().size());
    assertEquals(new Times(0, 0), renew(LEASE));
    assertEquals(new Times(-1, 0), look(LEASE));
  }

  @Test
  void aRenewalCostsNoEntryAndWaitsForProofOfLeadership() {
    become(1);
    grant(LEASE, 10);
    committed.clear();
    var asked = ask(new LeaseQuery(LEASE, true));
    assertNull(asked.times);
    confirm();
    assertEquals(List.of(new Times(10, 10)), asked.times);
    assertEquals(List.of(), committed);
    assertTrue(proposals.isEmpty());
  }

  @Test
  void aDeposedLeaderAnswersNoLeaseRequest() {
    become(1);
    grant(LEASE, 10);
    var asked = ask(new LeaseQuery(LEASE, true));
    // The point is reached all the same, by way of another leader.
    leads = false;
    term = 2;
    confirm();
    assertEquals(List.of(), asked.times);
    var again = ask(new LeaseQuery(LEASE, true));
    assertEquals(List.of(), again.times);
    // And by way of another between two terms of its own.
    become(3);
    var third = ask(new LeaseQuery(LEASE, true));
    term = 5;
    confirm();
    assertEquals(List.of(), third.times);
  }

  @Test
  void aLeaseThatIsEndingCannotBeRenewed() {
    become(1);
    grant(LEASE, 10);
    pass(9_950);
    clock += 100;
    lessor.step();
    var renewal = ask(new LeaseQuery(LEASE, true));
    confirm();
    // The end was asked for first.
    assertEquals(CommandKind.LEASE_EXPIRE, proposals.getFirst().kind());
    assertEquals(List.of(new Times(0, 0)), renewal.times);
    commit();
    assertNull(store.lease(LEASE));
  }

  @Test
  void aRenewalBeforeTheEndIsProposedWins() {
    become(1);
    grant(LEASE, 10);
    pass(10_000);
    clock += 50;
    var renewal = ask(new LeaseQuery(LEASE, true));
    clock += 50;
    lessor.step();
    confirm();
    commit();
    assertEquals(List.of(new Times(10, 10)), renewal.times);
    assertEquals(new Lease(LEASE, 10, 0), store.lease(LEASE));
    pass(9_800);
    assertEquals(1, store.leases().size());
  }

  @Test
  void aFailedExpiryIsRetriedAndTheLeaseCannotBeRenewed() {
    proposeExpiry();
    fail(Replica.Failure.NO_LEADER);
    assertEquals(new Times(0, 0), renew(LEASE));
    assertEquals(1, store.leases().size());
    pass(1_100);
    assertEquals(0, store.leases().size());
  }

  @Test
  void anExpiryThatMayBeInTheLogIsNotProposedAgain() {
    proposeExpiry();
    var late = proposals.getFirst();
    fail(Replica.Failure.TIMEOUT);
    pass(5_000);
    assertEquals(1, store.leases().size());
    apply(new Proposal(late.kind(), late.payload(), null, null));
    assertEquals(0, store.leases().size());
    grant(LEASE, 10);
    pass(9_000);
    assertEquals(1, store.leases().size(), "another lease by the same name");
  }

  @Test
  void anExpiryOfAnEarlierTermHasNoEffect() {
    proposeExpiry();
    assertEquals(1, proposals.size());
    term = 2;
    commit();
    assertEquals(1, store.leases().size());
    become(2);
    assertEquals(new Times(2, 2), renew(LEASE));
  }

  @Test
  void noLeaseExpiresWithoutConfirmedLeadership() {
    become(1);
    grant(LEASE, 2);
    for (int i = 0; i < 100; i++) {
      clock += 100;
      lessor.step();
    }
    assertTrue(proposals.isEmpty());
    assertEquals(1, barriers.size());
  }

  @Test
  void aNewLeaderGivesEveryLeaseItsTimeAndAnElectionMore() {
    leads = false;
    lessor.step();
    grant(LEASE, 10);
    clock += 9_000;
    become(2);
    assertEquals(new Times(11, 10), look(LEASE));
    pass(10_900);
    assertEquals(1, store.leases().size());
    pass(300);
    assertEquals(0, store.leases().size());
  }

  @Test
  void aFollowerExpiresNoLease() {
    become(1);
    grant(LEASE, 2);
    leads = false;
    term = 2;
    pass(10_000);
    assertEquals(1, store.leases().size());
    assertTrue(barriers.isEmpty());
  }

  @Test
  void aLeaseAgesByAtMostAnElectionTimeoutWhileRenewalsCannotBeAnswered() {
    become(1);
    grant(LEASE, 10);
    pass(2_000);
    var renewal = ask(new LeaseQuery(LEASE, true));
    for (int i = 0; i < 600; i++) {
      // What is committed cannot be applied, or the others are silent; questions run out of time.
      clock += 50;
      lessor.step();
      if (i % 100 == 0) {
        for (var next = barriers.poll(); next != null; next = barriers.poll()) {
          var barrier = next.barrier();
          next.executor().execute(() -> barrier.failed(Replica.Failure.TIMEOUT));
        }
        run();
      }
    }
    assertEquals(List.of(), renewal.times);
    assertEquals(new Times(7, 10), look(LEASE));
    pass(6_900);
    assertEquals(1, store.leases().size());
    pass(200);
    assertEquals(0, store.leases().size());
  }

  @Test
  void aDeadClientsLeaseEndsAlsoWhenEveryAnswerTakesLongerThanAnElection() {
    become(1);
    grant(LEASE, 10);
    grant(8, 10);
    for (int answer = 0; answer < 12; answer++) {
      ask(new LeaseQuery(LEASE, true));
      for (int i = 0; i < 40; i++) {
        clock += 50;
        lessor.step();
      }
      confirm();
      commit();
    }
    assertEquals(List.of(new Lease(LEASE, 10, 0)), store.leases());
  }

  @Test
  void aLeaseGrantedWhileAQuestionWaitsKeepsItsWholeTime() {
    become(1);
    ask(new LeaseQuery(8, false));
    for (long waited = 0; waited < ELECTION; waited += 50) {
      clock += 50;
      lessor.step();
    }
    grant(LEASE, 10);
    lessor.step();
    confirm();
    pass(9_900);
    assertEquals(1, store.leases().size());
    pass(200);
    assertEquals(0, store.leases().size());
  }

  @Test
  void whileItsLeaderStandsStillALeaseDoesNotAge() {
    become(1);
    grant(LEASE, 10);
    pass(2_000);
    for (int i = 0; i < 3; i++) {
      // Stopped, and nobody else was elected.
      clock += 60_000;
      pass(1_000);
    }
    assertEquals(new Times(5, 10), look(LEASE));
    pass(5_200);
    assertEquals(0, store.leases().size());
  }

  @Test
  void leasesAgeAlsoIfStepsAreFurtherApartThanTheShortestElectionTimeout() {
    var hasty = new Lessor(replica, store, Runnable::run, () -> clock, 50);
    grant(LEASE, 2);
    for (int i = 0; i < 50; i++) {
      hasty.step();
      confirm();
      commit();
      clock += 51;
    }
    assertEquals(List.of(), store.leases());
  }

  @Test
  void aRevokedLeaseIsForgottenAndGrantedAnew() {
    become(1);
    grant(LEASE, 2);
    pass(1_000);
    apply(new Proposal(CommandKind.LEASE_REVOKE, Feed.revoke(LEASE).toByteArray(), null, null));
    assertEquals(new Times(0, 0), renew(LEASE));
    grant(LEASE, 20);
    pass(15_000);
    assertEquals(new Times(5, 20), look(LEASE));
  }

  @Test
  void leasesComeInTheOrderOfTheirEndsWhereThatIsKnown() {
    become(1);
    grant(1, 30);
    grant(2, 10);
    grant(3, 20);
    renew(2);
    assertEquals(List.of(2L, 3L, 1L), order());
    leads = false;
    assertEquals(List.of(1L, 2L, 3L), order());
  }

  @Test
  void leasesThatExpireInTheSameMillisecondAreListedInOrderOfGrant() {
    become(1);
    grant(2, 30);
    grant(1, 30);
    assertEquals(List.of(2L, 1L), order());
  }

  private List<Long> order() {
    return lessor.inOrder(store.leases()).stream().map(Lease::id).toList();
  }

  @Test
  void theLongestTimeThereIsDoesNotOverflow() {
    become(1);
    grant(LEASE, 9_000_000_000L);
    assertEquals(new Times(9_000_000_000L, 9_000_000_000L), renew(LEASE));
    assertEquals(new Times(9_000_000_000L, 9_000_000_000L), look(LEASE));
    pass(400_000);
    assertEquals(8_999_999_700L, store.lease(LEASE).remaining());
  }
}
