package dev.kelvin.server.check;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.owner.Holding;
import dev.kelvin.store.Reader;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Lease;

/**
 * Refuses new leases before they fill the heap. Those that are on their way through the log do not
 * count. Any thread.
 */
public final class LeaseQuota {
  private final MemoryPool pool;

  public LeaseQuota(Pools memory) {
    pool = memory.pool(Pool.LEASES);
  }

  /** Returns how many leases fit beside what the other pools hold now. */
  public long maxLeases() {
    return (pool.limitBytes() + pool.reserveBytes()) / Lease.HEAP_BYTES;
  }

  /**
   * Returns the error if a command would add a lease for which there is no room; or null. A tenant
   * has room for half of the leases that all others leave. Another owner that has got many leaves
   * the last eighth.
   *
   * @param tenant empty for none
   * @param holding the owner's leases beyond the first half of all
   */
  public ApiError refusal(CommandKind kind, Reader reader, String tenant, Holding holding) {
    if (kind != CommandKind.LEASE_GRANT && kind != CommandKind.TIMED_PUT) {
      return null;
    }
    long maxLeases = maxLeases();
    // A full cache must not keep out the sessions of locks and elections.
    long most = kind == CommandKind.TIMED_PUT ? maxLeases - maxLeases / 10 : maxLeases;
    int all = reader.leaseCount();
    int own = reader.leaseCount(tenant);
    if (all < most && all + own >= most) {
      return ApiError.tenantFull(
          tenant, "its " + own + " leases take its share of the memory; let some end");
    }
    if (holding.tryAdd(1, Math.max(0, all - most / 2), most - most / 2, Long.MAX_VALUE)) {
      return null;
    }
    pool.refused();
    return ApiError.TOO_MANY_LEASES;
  }
}
