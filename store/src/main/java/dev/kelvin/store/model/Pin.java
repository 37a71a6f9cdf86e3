package dev.kelvin.store.model;

import org.jspecify.annotations.NullMarked;

/** Keeps a state of the store readable. It is closed with the store at the latest. */
@NullMarked
public interface Pin extends AutoCloseable {
  /** Any thread. Further calls have no effect. */
  @Override
  void close();
}
