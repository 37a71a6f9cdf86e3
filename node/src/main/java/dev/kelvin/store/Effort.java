package dev.kelvin.store;

/** How much a read may scan. A read that needs more gives up, and is made again with the next. */
public enum Effort {
  /** A few hundred keys. */
  BRIEF(512),

  /** About ten milliseconds. */
  SHORT(Ranges.FEW_KEYS),

  /** Any number of keys, in short steps. */
  LONG(Ranges.FEW_KEYS);

  /** Number of keys that one step scans at most. */
  final int stepKeys;

  Effort(int stepKeys) {
    this.stepKeys = stepKeys;
  }
}
