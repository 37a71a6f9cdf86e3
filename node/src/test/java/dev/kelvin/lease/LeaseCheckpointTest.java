package dev.kelvin.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kelvin.lease.LeaseQuery.Times;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.LeaseCommand;
import dev.kelvin.store.model.Lease;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The remaining times of long leases, which the log keeps for the next leader. */
class LeaseCheckpointTest extends LessorFixture {
  /** Grants a lease of one hour, and lets time pass until its remaining time is proposed. */
  private void proposeCheckpoint() {
    become(1);
    grant(LEASE, 3600);
    pass(300_000);
    clock += 50;
    lessor.step();
  }

  @Test
  void aNewLeaderContinuesFromTheCheckpointsOfLongLeases() {
    become(1);
    grant(LEASE, 3600);
    grant(8, 3600);
    grant(9, 60);
    committed.clear();
    pass(301_000);
    // One entry for both; the short one is not worth it, and has ended.
    assertEquals(List.of(CommandKind.LEASE_EXPIRE, CommandKind.LEASE_CHECKPOINT), committed);
    assertEquals(new Lease(LEASE, 3600, 3300), store.lease(LEASE));
    pass(300_000);
    assertEquals(new Lease(LEASE, 3600, 3000), store.lease(LEASE));
    leads = false;
    lessor.step();
    become(2);
    assertEquals(new Times(3001, 3600), look(LEASE));
  }

  @Test
  void aRenewalResetsTheCheckpointBeforeItIsAnswered() {
    become(1);
    grant(LEASE, 3600);
    pass(301_000);
    assertEquals(3300, store.lease(LEASE).remaining());
    var asked = ask(new LeaseQuery(LEASE, true), new LeaseQuery(99, true));
    confirm();
    assertNull(asked.times);
    commit();
    assertEquals(List.of(new Times(3600, 3600), new Times(0, 0)), asked.times);
    assertEquals(new Lease(LEASE, 3600, 0), store.lease(LEASE));
    committed.clear();
    assertEquals(new Times(3600, 3600), renew(LEASE));
    assertEquals(List.of(), committed);
  }

  @Test
  void aRenewalDuringACheckpointResetsItToo() {
    proposeCheckpoint();
    assertEquals(CommandKind.LEASE_CHECKPOINT, proposals.getFirst().kind());
    var asked = ask(new LeaseQuery(LEASE, true));
    confirm();
    assertNull(asked.times);
    commit();
    assertEquals(List.of(new Times(3600, 3600)), asked.times);
    assertEquals(new Lease(LEASE, 3600, 0), store.lease(LEASE));
  }

  @Test
  void aRenewalFailsUntilItHasResetALateCheckpoint() {
    proposeCheckpoint();
    var note = proposals.getFirst();
    fail(Replica.Failure.NO_LEADER);
    var asked = ask(new LeaseQuery(LEASE, true));
    confirm();
    assertEquals(1, proposals.size());
    // The note arrives late, but before the renewal's.
    apply(new Proposal(note.kind(), note.payload(), null, null));
    assertEquals(3300, store.lease(LEASE).remaining());
    fail(Replica.Failure.NO_LEADER);
    assertEquals(List.of(), asked.times);
    assertEquals(new Times(3600, 3600), renew(LEASE));
    assertEquals(0, store.lease(LEASE).remaining());
  }

  @Test
  void aCheckpointResetLoggedByAnEarlierLeaderTakesEffect() {
    become(1);
    grant(LEASE, 3600);
    pass(301_000);
    leads = false;
    lessor.step();
    become(2);
    pass(10_000);
    var whole = List.of(new LeaseCommand.Checkpoint.Remaining(LEASE, 0));
    var reset = new LeaseCommand.Checkpoint(2, whole);
    apply(new Proposal(CommandKind.LEASE_CHECKPOINT, reset.encode(), null, null));
    assertEquals(new Times(3600, 3600), look(LEASE));
  }

  /** Time passes in which leadership is confirmed, but nothing is committed. */
  private void stall(long millis) {
    for (long end = clock + millis; clock < end; ) {
      clock += 50;
      lessor.step();
      confirm();
    }
  }

  /** Returns when a renewal waits for a log entry, and the next ones of its node wait for it. */
  private void renewCheckpointedLease() {
    become(1);
    grant(LEASE, 3600);
    pass(301_000);
    grant(8, 5);
    ask(new LeaseQuery(LEASE, true));
    confirm();
  }

  @Test
  void aLeaseAgesByAtMostAnElectionTimeoutWhileARenewalWaitsForTheLog() {
    renewCheckpointedLease();
    for (int i = 0; i < 6; i++) {
      stall(1_000);
      // Another node asks, and gets its answer.
      look(8);
    }
    commit();
    assertEquals(new Times(4, 5), look(8));
    pass(4_200);
    assertNull(store.lease(8));
  }

  @Test
  void aLeaseThatIsRenewedMeanwhileKeepsItsWholeTime() {
    renewCheckpointedLease();
    stall(2_000);
    assertEquals(new Times(5, 5), renew(8));
    assertEquals(new Times(5, 5), look(8));
    pass(4_900);
    assertNotNull(store.lease(8));
  }

  @Test
  void leasesAgeAgainAfterSuchARenewalHasFailed() {
    renewCheckpointedLease();
    stall(7_000);
    fail(Replica.Failure.TIMEOUT);
    pass(3_900);
    assertNotNull(store.lease(8));
    pass(300);
    assertNull(store.lease(8));
  }
}
