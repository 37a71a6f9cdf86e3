package dev.kelvin.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.store.Feed;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.PutWithTtl;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How many leases end at a time, so that their ends leave room for other entries of the log. */
@Tag("beside-others")
@Tag("slow")
class ExpiryRateTest extends LessorFixture {
  @Test
  void aNewLeaderLimitsTheRateOfExpiries() {
    leads = false;
    LongStream.rangeClosed(1, 20_000).forEach(id -> grant(id, 2));
    become(2);
    pass(2_900);
    int before = store.leases().size();
    assertEquals(20_000, before);
    for (int second = 0; second < 3; second++) {
      pass(1000);
      int now = store.leases().size();
      assertTrue(
          before - now <= LeaseDeadlines.ENDS_PER_SECOND + 1, (before - now) + " in a second");
      before = now;
    }
    assertEquals(0, before);
  }

  @Test
  void leasesThatExpireTogetherAreRevokedAtALimitedRate() {
    become(1);
    LongStream.rangeClosed(1, 25_000).forEach(id -> grant(id, 10));
    pass(9_950);
    int before = store.leases().size();
    assertEquals(25_000, before);
    for (int second = 0; second < 3; second++) {
      pass(1000);
      int now = store.leases().size();
      assertTrue(before - now <= Lessor.RATE * 3 / 2, (before - now) + " in a second");
      before = now;
    }
    assertEquals(0, before);
  }

  @Test
  void leasesOfOneKeyEachEndAsFastAsTheyArePut() {
    become(1);
    int each = Lessor.RATE / 2;
    for (int second = 0; second < 3; second++) {
      for (int i = 0; i < each; i++) {
        long id = 1 + (long) second * each + i;
        var put = new PutWithTtl(1, Feed.put("key" + id, "v", id));
        apply(new Proposal(CommandKind.TIMED_PUT, put.encode(), null, null));
      }
      // Leases of clients beside them keep their pace.
      grant(1_000_000 + second, 1);
      pass(1_000);
    }
    assertTrue(store.leases().size() <= each + 1, store.leases().size() + " are left");
    pass(1_200);
    assertEquals(0, store.leases().size());
  }

  @Test
  void aNewLeaderLimitsTheRateOfExpiriesOfSingleKeyLeases() {
    leads = false;
    for (long id = 1; id <= 9_000; id++) {
      var put = new PutWithTtl(1, Feed.put("key" + id, "v", id));
      apply(new Proposal(CommandKind.TIMED_PUT, put.encode(), null, null));
    }
    become(2);
    // The first 7500 when the time and the extension are over, the others a second later.
    pass(1_000 + 1_000 + 1_000 + 200);
    assertEquals(0, store.leases().size());
  }

  @Test
  void theNumberOfPendingExpiriesIsLimited() {
    become(1);
    LongStream.rangeClosed(1, 2500).forEach(id -> grant(id, 2));
    for (int i = 0; i < 100; i++) {
      clock += 100;
      lessor.step();
      confirm();
    }
    assertEquals(Lessor.MAX_ENDING, proposals.size());
    commit();
    pass(100);
    assertTrue(store.leases().size() < 2500 - Lessor.MAX_ENDING);
  }
}
