package dev.kelvin.owner;

import org.jspecify.annotations.NullMarked;

/**
 * Estimates how much one owner holds of something whose owners the store does not record: what it
 * has got from this member, but no more than was ever left of the total since. Thread-safe.
 */
@NullMarked
public final class Holding {
  private long held;

  /**
   * Counts an amount, unless there is no room for it. An owner that holds much leaves the last
   * quarter to the others.
   *
   * @param taken by all owners
   * @param ownLimit holds for an owner that has anything
   */
  public synchronized boolean tryAdd(long amount, long taken, long limit, long ownLimit) {
    held = Math.min(held, taken);
    boolean fits =
        taken + amount + Math.min(held, limit / 4) <= limit
            && (held == 0 || held + amount <= ownLimit);
    held += fits ? amount : 0;
    return fits;
  }
}
