package dev.kelvin.trace;

import java.util.concurrent.TimeUnit;

/** Limits the lines of one kind in each second. Thread-safe. */
final class LineBudget {
  private static final int LINES_PER_SECOND = 20;

  private long secondBeginNanos = System.nanoTime();
  private int lines;
  private long omitted;

  /** Returns whether a line may be written now. */
  synchronized boolean take() {
    long now = System.nanoTime();
    if (now - secondBeginNanos >= TimeUnit.SECONDS.toNanos(1)) {
      secondBeginNanos = now;
      lines = 0;
    }
    if (lines == LINES_PER_SECOND) {
      omitted++;
      return false;
    }
    lines++;
    return true;
  }

  synchronized long omitted() {
    return omitted;
  }
}
