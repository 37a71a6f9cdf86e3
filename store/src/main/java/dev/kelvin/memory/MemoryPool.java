package dev.kelvin.memory;

import dev.kelvin.task.RepeatedWarning;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jboss.logging.Logger;

/** The account of one {@link Pool}. Thread-safe, and without locks. */
public sealed class MemoryPool permits PoolShare {
  /** Enough for a request about one key, a lock or a lease. */
  private static final long SMALL_BYTES = 16 << 10;

  private static final Logger LOG = Logger.getLogger(MemoryPool.class);

  private final MemoryPlan plan;
  private final Pool name;
  private final long ownBytes;
  private final long maxBytes;
  final AtomicLong takenBytes = new AtomicLong();
  final AtomicLong takenReserveBytes = new AtomicLong();
  final LongAdder refusals = new LongAdder();
  private final RepeatedWarning warning = new RepeatedWarning();
  final WaitQueue queue;

  MemoryPool(MemoryPlan plan, Pool name, long ownBytes, long maxBytes) {
    this.plan = plan;
    this.name = name;
    this.ownBytes = ownBytes;
    this.maxBytes = maxBytes;
    queue = new WaitQueue(this, null);
  }

  /** For a share of a pool. */
  MemoryPool(MemoryPool whole) {
    plan = whole.plan;
    name = whole.name;
    ownBytes = 0;
    maxBytes = whole.maxBytes;
    queue = new WaitQueue(this, whole.queue);
  }

  /** Returns a new pool for one owner, which takes its memory from this one. */
  public MemoryPool share(boolean tenant) {
    return new PoolShare(this, tenant);
  }

  /** Returns an empty reservation. */
  public Reservation reserve() {
    return new Reservation(this, 0);
  }

  /** Returns an empty reservation that can use the reserve as long as it is small. */
  public Reservation reserveSmall() {
    return new Reservation(this, SMALL_BYTES);
  }

  /** Returns an empty reservation that can use the reserve. */
  public Reservation reserveUrgent() {
    return new Reservation(this, Long.MAX_VALUE);
  }

  public long usedBytes() {
    return takenBytes.get() + takenReserveBytes.get();
  }

  /** What the pool can hold beside what the others hold now, without its reserve. */
  public long limitBytes() {
    return Math.min(maxBytes, ownBytes + Math.max(0, plan.unborrowedBytes() + borrowedBytes()));
  }

  /** The pool does not borrow beyond this size, even if the others are idle. */
  public long maxBytes() {
    return maxBytes;
  }

  /** Memory for small and urgent reservations when the rest is taken. */
  public long reserveBytes() {
    return ownBytes / 4;
  }

  /** Whether more than half of the pool is taken. */
  public boolean isScarce() {
    return takenBytes.get() > limitBytes() / 2;
  }

  public boolean hasWaiters() {
    return !queue.isEmpty();
  }

  /** Whether any owner waits for memory of this pool. */
  public boolean isWanted() {
    return queue.anyWaits();
  }

  /** Returns the eighths that this pool gets of what the others leave. */
  int eighths() {
    return 8;
  }

  public int waiters() {
    return queue.size();
  }

  public long refusals() {
    return refusals.sum();
  }

  /** Notes that a client was refused because this pool is full. */
  public void refused() {
    refusals.increment();
    if (warning.due()) {
      var largest =
          Collections.max(
              List.of(Pool.values()),
              Comparator.comparingLong(pool -> plan.pool(pool).usedBytes()));
      LOG.warnf(
          "Refusing clients: the memory pool \"%s\" is full at %d MiB%s. Give the node more memory (--memory, or the limit of its container), or %s",
          name.label(),
          usedBytes() >> 20,
          largest == name
              ? ""
              : ", and \"%s\" holds %d MiB"
                  .formatted(largest.label(), plan.pool(largest).usedBytes() >> 20),
          name.remedy);
    }
  }

  long ownBytes() {
    return ownBytes;
  }

  long borrowedBytes() {
    return Math.max(0, takenBytes.get() - ownBytes);
  }

  boolean isIdle() {
    return takenBytes.get() == 0;
  }

  /** Whether it is of no use to wait for others to give memory back. */
  boolean isHopeless() {
    return isIdle();
  }

  /** Passes free memory on to those who wait. */
  void serve() {
    queue.serveAll();
  }

  boolean tryTake(long bytes) {
    if (!fits(takenBytes.get() + bytes)) {
      return false;
    }
    // Another thread can have seen the same free bytes.
    if (fits(take(bytes))) {
      return true;
    }
    takenBytes.addAndGet(-bytes);
    return false;
  }

  private boolean fits(long bytes) {
    return bytes <= ownBytes || bytes <= limitBytes();
  }

  boolean tryTakeAlone(long bytes) {
    boolean fits = plan.fitsAlone(bytes);
    if (fits) {
      take(bytes);
    }
    return fits;
  }

  boolean tryTakeReserve(long bytes) {
    long most = reserveBytes() - bytes;
    return takenReserveBytes.getAndUpdate(taken -> taken <= most ? taken + bytes : taken) <= most;
  }

  /** Takes bytes even if the pool is full, and returns all that is taken. */
  long take(long bytes) {
    long taken = takenBytes.addAndGet(bytes);
    if (taken > ownBytes) {
      plan.shrinkCaches();
    }
    return taken;
  }

  void giveBack(long bytes, long reserveBytes) {
    takenBytes.addAndGet(-bytes);
    if (reserveBytes > 0) {
      takenReserveBytes.addAndGet(-reserveBytes);
    }
  }
}
