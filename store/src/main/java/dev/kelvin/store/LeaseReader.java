package dev.kelvin.store;

import dev.kelvin.auth.KeyRanges;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseKeys;
import java.util.List;

/** Reads the leases of a store. Thread-safe. */
public interface LeaseReader {
  /** Returns null if there is no such lease. Reads only memory. */
  Lease lease(long id);

  /** Returns all leases, in no particular order. Reads only memory. */
  List<Lease> leases();

  /** Reads only memory. */
  int leaseCount();

  /** Returns the number of leases that the users of a tenant have granted. Reads only memory. */
  int leaseCount(String tenant);

  /**
   * Returns the number of leases before the first that has a key outside of a set. A lease that
   * does not exist has no keys.
   */
  int leasesWithin(List<Long> ids, KeyRanges keys);

  /**
   * Returns a lease with its keys.
   *
   * @return null if there is no such lease
   */
  LeaseKeys leaseKeys(long id);

  /** Returns the length of a lease's keys in a response, in bytes; 0 if there is no such lease. */
  long leaseKeysLength(long id);
}
