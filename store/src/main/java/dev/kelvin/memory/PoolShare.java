package dev.kelvin.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of a pool that one owner holds. That of a tenant can grow to half of what all others
 * leave free, and that of another owner to seven eighths. So however many flood a node, some memory
 * stays free for the next. Its requests wait in a queue of their own.
 */
final class PoolShare extends MemoryPool {
  private final MemoryPool whole;

  private final boolean tenant;

  PoolShare(MemoryPool whole, boolean tenant) {
    super(whole);
    this.whole = whole;
    this.tenant = tenant;
  }

  @Override
  int eighths() {
    return tenant ? 4 : 7;
  }

  @Override
  public long limitBytes() {
    return Math.max(0, whole.limitBytes() - whole.takenBytes.get() + takenBytes.get())
        * eighths()
        / 8;
  }

  @Override
  public long reserveBytes() {
    return Math.max(
            0, whole.reserveBytes() - whole.takenReserveBytes.get() + takenReserveBytes.get())
        * eighths()
        / 8;
  }

  /** A tenant is refused long before the node lacks memory, which is no reason for a warning. */
  @Override
  public void refused() {
    refusals.increment();
    if (!tenant) {
      whole.refused();
    }
  }

  @Override
  boolean isHopeless() {
    return whole.isIdle();
  }

  @Override
  boolean tryTake(long bytes) {
    return counted(
        takenBytes, bytes, takenBytes.get() + bytes <= limitBytes() && whole.tryTake(bytes));
  }

  @Override
  boolean tryTakeAlone(long bytes) {
    return counted(
        takenBytes,
        bytes,
        whole.tryTake(bytes)
            || (whole.usedBytes() < whole.limitBytes() / 4 && whole.tryTakeAlone(bytes)));
  }

  @Override
  boolean tryTakeReserve(long bytes) {
    return counted(
        takenReserveBytes,
        bytes,
        takenReserveBytes.get() + bytes <= reserveBytes() && whole.tryTakeReserve(bytes));
  }

  private static boolean counted(AtomicLong total, long bytes, boolean taken) {
    if (taken) {
      total.addAndGet(bytes);
    }
    return taken;
  }

  @Override
  long take(long bytes) {
    whole.take(bytes);
    return takenBytes.addAndGet(bytes);
  }

  @Override
  void giveBack(long bytes, long reserveBytes) {
    super.giveBack(bytes, reserveBytes);
    whole.giveBack(bytes, reserveBytes);
  }
}
