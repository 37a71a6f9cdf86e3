package dev.kelvin.backup.repository;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** A state of a cluster, as users see it. */
@NullMarked
public record Point(long revision, Instant time) {
  @Override
  public String toString() {
    return "revision " + revision + " of " + time;
  }
}
