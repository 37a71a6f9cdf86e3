package dev.kelvin.store.apply;

import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps each state readable that a database has while it is copied. A right copy has one of them.
 * Thread-safe.
 */
@NullMarked
final class PinnedStates implements AutoCloseable {
  private final CachedDatabase database;
  private final List<DatabaseSource> states = new ArrayList<>();
  private boolean closed;

  PinnedStates(CachedDatabase database) {
    this.database = database;
  }

  /** Adds the current state. */
  synchronized void pin() {
    if (!closed) {
      states.add(DatabaseSource.snapshot(database));
    }
  }

  /** Hands the state with this row over to the caller. */
  synchronized Optional<DatabaseSource> take(Meta meta) {
    var found =
        states.stream()
            .filter(state -> database.asRead(state.meta()).equals(database.asRead(meta)))
            .findFirst();
    found.ifPresent(states::remove);
    return found;
  }

  @Override
  public synchronized void close() {
    closed = true;
    states.forEach(DatabaseSource::close);
  }
}
