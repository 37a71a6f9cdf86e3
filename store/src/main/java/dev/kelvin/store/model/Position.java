package dev.kelvin.store.model;

/** Index and term of a log entry. (0, 0) stands for the position before the first entry. */
public record Position(long index, long term) {
  public static final Position START = new Position(0, 0);
}
