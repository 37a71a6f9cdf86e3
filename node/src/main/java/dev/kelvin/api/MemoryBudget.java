package dev.kelvin.api;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the memory that all connections of a server hold together. Any thread. */
public final class MemoryBudget {
  private final long most;
  private final AtomicLong taken = new AtomicLong();

  /**
   * @param most bytes
   */
  public MemoryBudget(long most) {
    this.most = most;
  }

  /**
   * Takes bytes from the budget, if there are enough left. The caller has to give them back.
   *
   * @return whether the bytes were taken
   */
  public boolean take(long bytes) {
    if (taken.addAndGet(bytes) <= most) {
      return true;
    }
    taken.addAndGet(-bytes);
    return false;
  }

  public void giveBack(long bytes) {
    if (taken.addAndGet(-bytes) < 0) {
      throw new IllegalStateException("more was given back than taken");
    }
  }

  /** Whether more than half of the budget is taken. */
  public boolean scarce() {
    return taken.get() > most / 2;
  }

  /** Returns how many bytes are taken. */
  public long taken() {
    return taken.get();
  }
}
