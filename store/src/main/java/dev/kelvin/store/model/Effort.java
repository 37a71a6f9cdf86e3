package dev.kelvin.store.model;

/** How much a step of a read may scan. A read that needs more goes on with the next effort. */
public enum Effort {
  /** A few hundred keys. */
  BRIEF(512),

  /** About ten milliseconds. */
  SHORT(30_000),

  /** Any number of keys, in short steps. */
  LONG(30_000);

  /** Number of keys that one step scans at most. */
  public final int stepKeys;

  Effort(int stepKeys) {
    this.stepKeys = stepKeys;
  }

  public Effort next() {
    return this == BRIEF ? SHORT : LONG;
  }
}
