package dev.kelvin.server.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kelvin.memory.Plans;
import dev.kelvin.owner.Holding;
import dev.kelvin.server.FakeNode;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Lease;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseQuotaTest {
  private final FakeNode node = new FakeNode();
  private final LeaseQuota quota = new LeaseQuota(Plans.fixed(16 * Lease.HEAP_BYTES));

  private List<CommandKind> refusedWith(int leases) {
    for (int id = 1; id <= leases; id++) {
      node.store.grantLease(id, 60, null);
    }
    return Arrays.stream(CommandKind.values())
        .filter(kind -> quota.refusal(kind, node.store, "", new Holding()) != null)
        .sorted(Comparator.comparing(CommandKind::name))
        .toList();
  }

  @Test
  void aUserThatTakesAllItGetsLeavesLeasesForAnother() {
    var many = new LeaseQuota(Plans.fixed(640 * Lease.HEAP_BYTES));
    var greedy = new Holding();
    for (int id = 1; many.refusal(CommandKind.LEASE_GRANT, node.store, "", greedy) == null; id++) {
      node.store.grantLease(id, 60, null);
    }

    assertEquals(many.maxLeases() * 7 / 8, node.store.leaseCount());
    assertNull(many.refusal(CommandKind.LEASE_GRANT, node.store, "", new Holding()));
  }

  @Test
  void keysWithATtlLeaveRoomForOtherLeases() {
    assertEquals(List.of(), refusedWith(17));
    assertEquals(List.of(CommandKind.TIMED_PUT), refusedWith(18));
    assertEquals(List.of(CommandKind.TIMED_PUT), refusedWith(19));
    assertEquals(List.of(CommandKind.LEASE_GRANT, CommandKind.TIMED_PUT), refusedWith(20));
  }
}
