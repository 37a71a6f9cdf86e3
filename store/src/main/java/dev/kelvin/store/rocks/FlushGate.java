package dev.kelvin.store.rocks;

import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.task.Cooldown;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.RocksDBException;

/**
 * Holds back requests for flushes for a while after one has found the disk full. RocksDB recovers
 * only when it has no flush to do, and spends a second on each that it refuses. So retries would
 * keep it from ever recovering. Thread-safe.
 */
@NullMarked
public final class FlushGate {
  private static final int PAUSE_SECONDS = 4;

  /** A call of RocksDB that flushes. */
  public interface Flush {
    void run() throws RocksDBException;
  }

  private final Cooldown pause = new Cooldown(PAUSE_SECONDS);

  FlushGate() {}

  /**
   * Runs a flush, unless one has failed a moment ago.
   *
   * @throws NoSpaceException if the disk is full, or was so then
   */
  public void pass(Flush flush) {
    if (!pause.isOver()) {
      throw new NoSpaceException("No space left on device at the last flush of the store");
    }
    try {
      flush.run();
    } catch (RocksDBException e) {
      var failure = Database.failure(e);
      if (failure instanceof NoSpaceException) {
        pause.begin();
      }
      throw failure;
    }
  }
}
