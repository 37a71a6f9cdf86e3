package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseChange;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.LeaseRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The leases and their keys as the current batch has changed them. It also adds the rows of these
 * changes to the batch. Only the applying thread uses it. Other threads see no change before {@link
 * #publish}.
 */
final class LeaseBatch {
  private final LeaseRows base;
  private final LeaseTable known;
  private final RowBatch rows;
  private final List<LeaseChange> told = new ArrayList<>();

  /** Leases that the batch changed; empty for one that has ended. */
  private final Map<Long, Optional<Lease>> touched = new HashMap<>();

  /** For each tenant, the leases that the batch has granted, less those that it has ended. */
  private final Map<String, Integer> granted = new HashMap<>();

  /** For each lease, the keys that the batch attached to it (true) or detached from it (false). */
  private final Map<Long, Map<ByteString, Boolean>> moved = new HashMap<>();

  /** For each lease, sets that are known to contain all its keys. */
  private final Map<Long, Set<KeyRanges>> enclosing = new HashMap<>();

  /**
   * Leases of a key's own ({@link Lease#own}) whose key the current command has detached, in order.
   */
  private final Set<Long> left = new LinkedHashSet<>();

  /**
   * @param known all leases before the batch; {@link #publish} changes it
   */
  LeaseBatch(DatabaseSource base, LeaseTable known, RowBatch rows) {
    this.base = new LeaseRows(base);
    this.known = known;
    this.rows = rows;
  }

  /** Returns null if the lease does not exist. */
  Lease get(long id) {
    var changed = touched.get(id);
    return changed == null ? known.get(id) : changed.orElse(null);
  }

  /**
   * @param own as in {@link Lease}; the key must already have been put with this lease
   */
  void grant(long id, long ttl, boolean own, String tenant) {
    set(new Lease(id, ttl, 0, own, tenant));
    granted.merge(tenant, 1, Integer::sum);
    told.add(new LeaseChange.Granted(id, ttl, own));
  }

  /** Records the remaining seconds of an existing lease. */
  void checkpoint(long id, long remaining) {
    set(get(id).withRemaining(remaining));
    told.add(new LeaseChange.Checkpointed(id, remaining));
  }

  /** Has all leases begin again with their full time when they are next counted down. */
  void clearCheckpoints() {
    Stream.concat(known.all().stream().map(Lease::id), List.copyOf(touched.keySet()).stream())
        .map(this::get)
        .filter(lease -> lease != null && lease.remaining() != 0)
        .forEach(lease -> checkpoint(lease.id(), 0));
  }

  int count() {
    int count = known.size();
    for (var lease : touched.entrySet()) {
      count += (lease.getValue().isPresent() ? 1 : 0) - (known.get(lease.getKey()) != null ? 1 : 0);
    }
    return count;
  }

  int count(String tenant) {
    return known.sizeOf(tenant) + granted.getOrDefault(tenant, 0);
  }

  private void set(Lease lease) {
    touched.put(lease.id(), Optional.of(lease));
    rows.put(RowFormat.lease(lease.id()), RowFormat.leaseValue(lease));
  }

  /** Ends a lease. Its keys must already have been deleted. */
  void remove(long id) {
    granted.merge(get(id).tenant(), -1, Integer::sum);
    touched.put(id, Optional.empty());
    rows.delete(RowFormat.lease(id));
    told.add(new LeaseChange.Gone(id));
  }

  /**
   * Updates the leases of a key that was put or deleted.
   *
   * @param from lease that the key had before; 0 for none
   * @param to lease that the key has now; 0 for none
   */
  void move(ByteString key, long from, long to) {
    if (from == to) {
      return;
    }
    if (from != 0) {
      moved(from).put(key, false);
      rows.delete(RowFormat.attached(from, key));
      if (own(from)) {
        left.add(from);
      }
    }
    if (to != 0) {
      moved(to).put(key, true);
      rows.put(RowFormat.attached(to, key), RowFormat.NOTHING);
      var sets = enclosing.get(to);
      if (sets != null) {
        sets.removeIf(keys -> !keys.contains(key));
      }
      share(to);
    }
  }

  /**
   * Called when a key is attached to a lease. If this was the lease of another key's own, it
   * becomes a normal one.
   */
  void share(long id) {
    if (own(id)) {
      var lease = get(id);
      set(new Lease(id, lease.ttl(), lease.remaining(), false, lease.tenant()));
    }
  }

  private boolean own(long id) {
    var lease = get(id);
    return lease != null && lease.own();
  }

  /**
   * Called after each command, and after each part of a large one. Ends the leases of a key's own
   * whose key was detached.
   */
  void settle() {
    if (left.isEmpty()) {
      return;
    }
    for (var id : left) {
      if (own(id)) {
        remove(id);
      }
    }
    left.clear();
  }

  private Map<ByteString, Boolean> moved(long lease) {
    return moved.computeIfAbsent(lease, _ -> new HashMap<>());
  }

  /**
   * Keys of a lease, in order.
   *
   * @param admission called for each of the lease's keys in the database
   */
  List<ByteString> keys(long lease, Consumer<ByteString> admission) {
    var keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    base.keys(
        lease,
        key -> {
          admission.accept(key);
          keys.add(key);
        });
    moved
        .getOrDefault(lease, Map.of())
        .forEach(
            (key, attached) -> {
              if (attached) {
                keys.add(key);
              } else {
                keys.remove(key);
              }
            });
    return List.copyOf(keys);
  }

  /**
   * Returns whether a set contains all keys of a lease. Many requests of a batch can ask this about
   * the same lease, and it can have very many keys. A put with a time to live asks about a lease
   * that does not exist yet. That needs no look at the database.
   */
  boolean areWithin(long lease, KeyRanges keys) {
    if (keys == KeyRanges.ALL
        || get(lease) == null
        || enclosing.getOrDefault(lease, Set.of()).contains(keys)) {
      return true;
    }
    var changed = moved.getOrDefault(lease, Map.of());
    boolean within =
        changed.entrySet().stream()
                .allMatch(entry -> !entry.getValue() || keys.contains(entry.getKey()))
            && base.areWithin(lease, keys, changed::containsKey);
    if (within) {
      enclosing.computeIfAbsent(lease, _ -> new HashSet<>()).add(keys);
    }
    return within;
  }

  /**
   * Makes the changed leases visible to all threads. Their keys are not in memory; readers find
   * them in the database.
   */
  void publish() {
    touched.forEach((id, lease) -> known.set(id, lease.orElse(null)));
  }

  List<LeaseChange> told() {
    return told;
  }
}
