package dev.kelvin.store.apply;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import dev.kelvin.store.model.Lease;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** All leases of a store, in memory. Only the applying thread changes them. */
@NullMarked
final class LeaseTable {
  private final Map<Long, Lease> leases = new ConcurrentHashMap<>();
  private final Multiset<String> tenants = ConcurrentHashMultiset.create();

  @Nullable Lease get(long id) {
    return leases.get(id);
  }

  int size() {
    return leases.size();
  }

  int sizeOf(String tenant) {
    return tenants.count(tenant);
  }

  List<Lease> all() {
    return List.copyOf(leases.values());
  }

  /** Replaces a lease, or removes it for null. */
  void set(long id, @Nullable Lease lease) {
    var before = lease == null ? leases.remove(id) : leases.put(id, lease);
    if (before != null && !before.tenant().isEmpty()) {
      tenants.remove(before.tenant());
    }
    if (lease != null && !lease.tenant().isEmpty()) {
      tenants.add(lease.tenant());
    }
  }
}
