package dev.kelvin.differential;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveResponse;
import org.junit.jupiter.api.Test;

class LeaseClocksTest {
  private final LeaseClocks leases = new LeaseClocks();

  private boolean accepts(long secondsMore) {
    var etcd = LeaseTimeToLiveResponse.newBuilder().setID(7).setTTL(50).build();
    return etcd.equals(leases.sameTime(etcd, etcd.toBuilder().setTTL(50 + secondsMore).build()));
  }

  @Test
  void onlySlowCallsSinceTheLastRenewalExcuseMoreThanASecond() {
    leases.called(1200);
    leases.started(7, 60);
    leases.called(1200);
    assertTrue(accepts(4));
    assertFalse(accepts(5));

    leases.called(400);
    leases.started(7, 60);
    leases.called(400);
    assertTrue(accepts(1));
    assertFalse(accepts(2));
  }
}
