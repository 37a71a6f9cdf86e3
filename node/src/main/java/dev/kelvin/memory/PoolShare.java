package dev.kelvin.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of a pool that one tenant holds. It can grow to half of what all others leave free. So
 * however many tenants flood a node, as much stays free as one of them holds. Its requests wait in
 * a queue of their own.
 */
final class PoolShare extends MemoryPool {
  private final MemoryPool whole;

  PoolShare(MemoryPool whole) {
    super(whole);
    this.whole = whole;
  }

  @Override
  public long limitBytes() {
    return Math.max(0, whole.limitBytes() - whole.takenBytes.get() + takenBytes.get()) / 2;
  }

  @Override
  public long reserveBytes() {
    return Math.max(
            0, whole.reserveBytes() - whole.takenReserveBytes.get() + takenReserveBytes.get())
        / 2;
  }

  /** The node does not lack memory, so this is no reason for a warning. */
  @Override
  public void refused() {
    refusals.increment();
  }

  @Override
  boolean isHopeless() {
    return whole.isIdle();
  }

  @Override
  void serve() {
    super.serve();
    whole.serve();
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
