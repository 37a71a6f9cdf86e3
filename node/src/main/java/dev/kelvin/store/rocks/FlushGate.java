package dev.kelvin.store.rocks;

import dev.kelvin.store.model.NoSpaceException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Holds back requests for flushes for a while after one has found the disk full. RocksDB recovers
 * only when it has no flush to do, and spends a second on each that it refuses. So retries would
 * keep it from ever recovering. Thread-safe.
 */
@NullMarked
public final class FlushGate {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** A call of RocksDB that flushes. */
  public interface Flush {
    void run() throws RocksDBException;
  }

  private record Refusal(RocksDBException cause, long nanos) {}

  private volatile @Nullable Refusal last;

  FlushGate() {}

  /**
   * Runs a flush, unless one has failed a moment ago.
   *
   * @throws NoSpaceException if the disk is full, or was so then
   */
  public void pass(Flush flush) {
    var refusal = last;
    if (refusal != null && System.nanoTime() - refusal.nanos < PAUSE_NANOS) {
      throw new NoSpaceException(refusal.cause);
    }
    try {
      flush.run();
    } catch (RocksDBException e) {
      var failure = Database.failure(e);
      if (failure instanceof NoSpaceException) {
        last = new Refusal(e, System.nanoTime());
      }
      throw failure;
    }
  }
}
