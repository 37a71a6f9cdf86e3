package dev.kelvin.transport;

import dev.kelvin.owner.Owner;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Some connections, and which of them is closed first. Not thread-safe. */
@NullMarked
final class ConnectionsByOwner {
  private static final Comparator<ClientConnection> IDLEST_FIRST =
      Comparator.<ClientConnection>comparingLong(connection -> connection.sortedNanos)
          .thenComparingLong(connection -> connection.number);

  private final Map<Owner, TreeSet<ClientConnection>> byOwner = new HashMap<>();

  /** The values of {@link #byOwner}. They are taken out while they change. */
  private final TreeSet<TreeSet<ClientConnection>> largestFirst =
      new TreeSet<>(
          Comparator.<TreeSet<ClientConnection>>comparingInt(owned -> -owned.size())
              .thenComparing(TreeSet::first, IDLEST_FIRST));

  private int size;
  private long descriptors;
  private long heapBytes;

  /** The connection must not change until it is removed. */
  void add(ClientConnection connection) {
    var owned = byOwner.computeIfAbsent(connection.owner, _ -> new TreeSet<>(IDLEST_FIRST));
    if (!owned.isEmpty()) {
      largestFirst.remove(owned);
    }
    owned.add(connection);
    largestFirst.add(owned);
    size++;
    descriptors += connection.descriptors;
    heapBytes += connection.heapBytes;
  }

  void remove(ClientConnection connection) {
    var owned = Objects.requireNonNull(byOwner.get(connection.owner));
    largestFirst.remove(owned);
    owned.remove(connection);
    if (owned.isEmpty()) {
      byOwner.remove(connection.owner);
    } else {
      largestFirst.add(owned);
    }
    size--;
    descriptors -= connection.descriptors;
    heapBytes -= connection.heapBytes;
  }

  /** Returns the longest idle connection of the owner that has most. There must be one. */
  ClientConnection nextToClose() {
    long now = System.nanoTime();
    while (true) {
      // Connections are sorted again only here, so that their use takes no lock.
      var first = largestFirst.first().first();
      long usedNanos = Math.min(first.usedNanos, now);
      if (usedNanos <= first.sortedNanos) {
        return first;
      }
      remove(first);
      first.sortedNanos = usedNanos;
      add(first);
    }
  }

  List<Owner> largestOwners(int most) {
    return largestFirst.stream().limit(most).map(owned -> owned.first().owner).toList();
  }

  Stream<ClientConnection> all() {
    return byOwner.values().stream().flatMap(TreeSet::stream);
  }

  int sizeOf(Owner owner) {
    var owned = byOwner.get(owner);
    return owned == null ? 0 : owned.size();
  }

  int size() {
    return size;
  }

  long heapBytes() {
    return heapBytes;
  }

  long descriptors() {
    return descriptors;
  }
}
