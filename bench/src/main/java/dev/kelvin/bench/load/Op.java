package dev.kelvin.bench.load;

/** The kinds of requests that a load run can send. */
public enum Op {
  /** Put of a random key. */
  PUT,
  /** Linearizable read of a random key. */
  GET,
  /** Serializable read of a random key. One node answers it alone, possibly with old data. */
  SGET,
  /** Transaction that puts a key if its mod revision is the last known one, or else reads it. */
  CAS,
  /** Put of every key once, in order; ends when all are written. */
  FILL;

  boolean reads() {
    return this == GET || this == SGET;
  }
}
