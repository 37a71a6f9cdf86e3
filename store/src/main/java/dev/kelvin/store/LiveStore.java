package dev.kelvin.store;

import dev.kelvin.store.apply.OpenStore;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.scan.DatabaseSource;
import java.util.function.Function;

/** The database that a store uses now. The installation of a snapshot replaces it. Thread-safe. */
final class LiveStore {
  volatile OpenStore open;
  volatile boolean closed;
  volatile StoreException failure;

  LiveStore(OpenStore open) {
    this.open = open;
  }

  <T> T read(Function<DatabaseSource, T> work) {
    return use(
        state -> {
          try (var source = DatabaseSource.snapshot(state.database())) {
            return work.apply(source);
          }
        });
  }

  /** Runs work on the current database, which stays open meanwhile. */
  <T> T use(Function<OpenStore, T> work) {
    while (true) {
      var state = open;
      if (state.database().acquire()) {
        try {
          return work.apply(state);
        } catch (RangeCursor.GoneException e) {
          // A snapshot has replaced the state, so the new one is read, or the store is closed.
        } catch (StoreException e) {
          failure = e;
          throw e;
        } finally {
          state.database().release();
        }
      }
      if (closed) {
        throw new IllegalStateException("the store is closed");
      }
      Thread.onSpinWait();
    }
  }

  /** Other failures to read a checkpoint do not concern this store: it may just be deleted. */
  StoreException failIfDamaged(StoreException e) {
    if (e.isDamage()) {
      failure = e;
    }
    return e;
  }
}
