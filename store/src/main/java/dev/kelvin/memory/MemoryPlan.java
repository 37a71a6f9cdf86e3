package dev.kelvin.memory;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Divides the Java heap into pools that add up. Each pool has a part of its own and a reserve.
 * Beyond that, it borrows from a part that all pools share. Caches get what nobody has borrowed.
 * Buffers outside the heap count as if they were in it. Thread-safe.
 */
public final class MemoryPlan implements Pools {
  /** Memory that can be given up at any time. */
  public interface Cache {
    long bytes();

    /** Frees about so many bytes before it returns. Must not change a reservation. */
    void shrink(long bytes);
  }

  /** What a node takes without clients. */
  private static final long IDLE_BYTES = 32 << 20;

  /** The rest is for the garbage collector, and for the batches that threads work on. */
  private static final int PLANNED_PERCENT = 80;

  private static final long MIN_PLANNED_BYTES = 16 << 20;

  /** The plan for the heap of this process. */
  public static final MemoryPlan PROCESS = ofHeap(Runtime.getRuntime().maxMemory());

  private final long heapBytes;
  private final long plannedBytes;
  private final long sharedBytes;
  private final Map<Pool, MemoryPool> pools = new EnumMap<>(Pool.class);
  private final MemoryPool[] all;
  private final List<Cache> caches = new CopyOnWriteArrayList<>();

  MemoryPlan(
      long heapBytes,
      long plannedBytes,
      ToLongFunction<Pool> ownBytes,
      ToLongFunction<Pool> maxBytes) {
    this.heapBytes = heapBytes;
    this.plannedBytes = plannedBytes;
    for (var pool : Pool.values()) {
      pools.put(
          pool, new MemoryPool(this, pool, ownBytes.applyAsLong(pool), maxBytes.applyAsLong(pool)));
    }
    all = pools.values().toArray(MemoryPool[]::new);
    sharedBytes = plannedBytes - sum(pool -> pool.ownBytes() + pool.reserveBytes());
  }

  public static MemoryPlan ofHeap(long heapBytes) {
    long planned = Math.max(MIN_PLANNED_BYTES, (heapBytes - IDLE_BYTES) * PLANNED_PERCENT / 100);
    return new MemoryPlan(
        heapBytes,
        planned,
        pool -> planned * pool.ownPercent / 100,
        pool -> heapBytes / pool.heapDivisor);
  }

  @Override
  public MemoryPool pool(Pool pool) {
    return Objects.requireNonNull(pools.get(pool));
  }

  public long heapBytes() {
    return heapBytes;
  }

  /** The size of all pools, with the part that they share. */
  public long plannedBytes() {
    return plannedBytes;
  }

  /** The most that a thread reads from the log or the store at once. */
  public long batchBytes() {
    return heapBytes / 16;
  }

  /** Counts a cache, and shrinks it when pools borrow its memory. */
  public void add(Cache cache) {
    caches.add(cache);
  }

  public void remove(Cache cache) {
    caches.remove(cache);
  }

  /** What pools and caches hold now. */
  public long liveBytes() {
    return sum(MemoryPool::usedBytes) + cachedBytes();
  }

  public long cachedBytes() {
    long bytes = 0;
    for (var cache : caches) {
      bytes += cache.bytes();
    }
    return bytes;
  }

  /** Returns by how much caches can grow. */
  public long spareBytes() {
    return unborrowedBytes() - cachedBytes();
  }

  /**
   * Whether clients have borrowed memory that leases clearly need. A node cannot refuse the leases
   * that other members have granted.
   */
  public boolean isOverdrawn() {
    long ofClients = pool(Pool.CLIENTS).borrowedBytes();
    return ofClients > 0
        && ofClients + pool(Pool.LEASES).borrowedBytes() > sharedBytes + plannedBytes / 10;
  }

  /** Without {@link #sum}, because a watch asks for each event. */
  long unborrowedBytes() {
    long bytes = sharedBytes;
    for (var pool : all) {
      bytes -= pool.borrowedBytes();
    }
    return bytes;
  }

  /** Whether one request fits if it gets all idle memory, also that of other pools. */
  boolean fitsAlone(long bytes) {
    // A node with clients is never quite idle.
    return sum(MemoryPool::usedBytes) <= Math.max(plannedBytes - bytes, plannedBytes / 20);
  }

  void shrinkCaches() {
    for (var cache : caches) {
      long spare = spareBytes();
      if (spare < 0) {
        cache.shrink(-spare);
      }
    }
  }

  private long sum(ToLongFunction<MemoryPool> bytes) {
    long sum = 0;
    for (var pool : all) {
      sum += bytes.applyAsLong(pool);
    }
    return sum;
  }

  @Override
  public String toString() {
    return Arrays.stream(Pool.values())
        .map(
            name ->
                "%s %d"
                    .formatted(
                        name.label(), (pool(name).ownBytes() + pool(name).reserveBytes()) >> 20))
        .collect(Collectors.joining(", ", "", ", shared " + (sharedBytes >> 20)));
  }
}
