package dev.kelvin.store.rocks;

import org.rocksdb.Env;

/**
 * The directory of the store's databases: the live one, checkpoints, and snapshots that are being
 * received.
 */
public interface StoreDirectory {
  Env env();

  /** Returns the path of the live database, which may not exist yet. */
  String live();

  /** Returns a path in the same file system that was never used. */
  String fresh();

  /**
   * Makes the database at {@code path} the live one, atomically and durably.
   *
   * @throws java.io.UncheckedIOException when this fails; the previous database is still the live
   *     one
   * @throws IllegalStateException when it is unknown which database would be live after a restart
   */
  void adopt(String path);

  /** As {@link dev.kelvin.store.model.StateMachine#awaitsLog}. */
  boolean awaitsLog();

  /** As {@link dev.kelvin.store.model.StateMachine#logFollows}. */
  void logFollows();

  /** Deletes what is at {@code path}, if anything. */
  void discard(String path);
}
