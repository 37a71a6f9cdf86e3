package dev.kelvin.space;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.task.Cooldown;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Returns the disk space of removed data to the file system: when a user asks for it, and when the
 * {@link DiskRule} does. RocksDB also does this, but only when it sees fit. There is one run at a
 * time, in the background.
 */
public final class Defragmentation implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private static final long MEASURE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A store with many files is measured less often: it pauses for so many times as long. */
  private static final int MEASURE_PAUSES = 200;

  private static final int RETRY_SECONDS = 10;

  private static final Optional<ApiError> STOPPED = Optional.of(ApiError.STOPPED);

  /** Measures the bytes that the node can still use. */
  public interface Usable {
    long bytes() throws IOException;
  }

  private final Store store;
  private final Usable usable;
  private final Consumer<Throwable> fatal;
  private final AtomicBoolean running = new AtomicBoolean();

  /** The result for all users who have asked since the last run began; null if none has. */
  private final AtomicReference<CompletableFuture<Optional<ApiError>>> requested =
      new AtomicReference<>();

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("kelvin-defragment").daemon().factory());

  private volatile long reclaimedRevision;

  private final Cooldown retry = new Cooldown(RETRY_SECONDS);
  private long nextMeasureNanos = System.nanoTime();

  /**
   * @param fatal called when the store cannot go on
   */
  public Defragmentation(Store store, Usable usable, Consumer<Throwable> fatal) {
    this.store = store;
    this.usable = usable;
    this.fatal = fatal;
  }

  /**
   * Starts a run when everything that was compacted so far is removed. Returns at once.
   *
   * @return completes when the store has its new sizes, or with the reason why it has not
   */
  public CompletableFuture<Optional<ApiError>> begin() {
    var result = requested.updateAndGet(next -> next == null ? new CompletableFuture<>() : next);
    start();
    return result;
  }

  /** The last compaction whose space a run has returned. */
  public long reclaimedRevision() {
    return reclaimedRevision;
  }

  /** Starts a run if one is wanted and can return space. For one thread. */
  public void look(boolean wanted) {
    long now = System.nanoTime();
    if (now - nextMeasureNanos >= 0) {
      measure();
      nextMeasureNanos = now + Math.max(MEASURE_NANOS, MEASURE_PAUSES * (System.nanoTime() - now));
    }
    boolean possible = store.physicallyCompacted() > reclaimedRevision && retry.isOver();
    if (requested.get() != null || possible && wanted) {
      start();
    }
  }

  private synchronized void measure() {
    store.files().measure();
  }

  private void start() {
    if (!running.compareAndSet(false, true)) {
      return;
    }
    var users = Optional.ofNullable(requested.getAndSet(null));
    Consumer<Optional<ApiError>> end =
        failure -> {
          running.set(false);
          users.ifPresent(result -> result.complete(failure));
          if (requested.get() != null) {
            start();
          }
        };
    try {
      store.whenRemoved(
          // Compactions can follow each other without a pause, so only a user's run waits.
          users.isPresent() ? store.compactRevision() : 0,
          removed -> {
            try {
              thread.execute(() -> run(removed, users.isPresent(), end));
            } catch (RejectedExecutionException stopping) {
              end.accept(STOPPED);
            } catch (OutOfMemoryError noThread) {
              end.accept(Optional.of(ApiError.TOO_MANY_REQUESTS));
              throw noThread;
            }
          });
    } catch (RuntimeException closed) {
      end.accept(STOPPED);
    }
  }

  /**
   * @param removed false if the store was closed
   */
  private void run(boolean removed, boolean forUser, Consumer<Optional<ApiError>> end) {
    var failure = STOPPED;
    try {
      failure = removed ? reclaim(forUser) : STOPPED;
      if (failure.isPresent()) {
        retry.begin();
      }
    } catch (RuntimeException e) {
      // If the store has not failed, it was closed during the run. That is no error.
      store.failure().ifPresentOrElse(fatal, () -> LOG.infof("defragment: given up: %s", e));
    } finally {
      end.accept(failure);
    }
  }

  private Optional<ApiError> reclaim(boolean forUser) {
    var level = forUser ? Logger.Level.INFO : Logger.Level.DEBUG;
    long revision = store.physicallyCompacted();
    var before = store.files().sizes();
    try {
      if (usable.bytes() < before.mergeBytes()) {
        LOG.warnf(
            "defragment: not begun, as the disk has no room for %d bytes; free some space or enlarge the disk",
            before.mergeBytes());
        return Optional.of(ApiError.NO_ROOM_TO_DEFRAGMENT);
      }
      LOG.logf(level, "defragment: begun, %d bytes on disk", before.totalBytes());
      if (!(forUser ? store.files().purge() : store.files().reclaim())) {
        LOG.log(level, "defragment: given up, as the store is closed or replaced");
        return STOPPED;
      }
    } catch (NoSpaceException | IOException e) {
      LOG.warnf("defragment: given up: %s", e);
      return Optional.of(ApiError.NO_ROOM_TO_DEFRAGMENT);
    }
    reclaimedRevision = revision;
    measure();
    LOG.logf(level, "defragment: done, %d bytes on disk", store.sizeOnDisk());
    return Optional.empty();
  }

  /** Does not wait for a run in progress. It ends when the store is closed. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
