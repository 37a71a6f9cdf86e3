package dev.kelvin.space;

import dev.kelvin.store.Store;
import dev.kelvin.store.model.NoSpaceException;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Returns the disk space of removed data to the file system when a user asks for it. RocksDB also
 * does this by itself, but only when it sees fit. There is one run at a time, in the background. A
 * run starts only if the disk has space for the new files beside the old ones and the reserve.
 */
public final class Defragmentation implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private final Store store;
  private final DiskSpaceMonitor.Usable usable;
  private final long reserve;
  private final Consumer<Throwable> fatal;
  private final AtomicBoolean running = new AtomicBoolean();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("kelvin-defragment").daemon().factory());

  /**
   * @param reserve bytes of the disk that stay free
   * @param fatal called when the store cannot go on
   */
  public Defragmentation(
      Store store, DiskSpaceMonitor.Usable usable, long reserve, Consumer<Throwable> fatal) {
    this.store = store;
    this.usable = usable;
    this.reserve = reserve;
    this.fatal = fatal;
  }

  /**
   * Starts a run when everything that was compacted so far is removed. Returns at once. Does
   * nothing if a run is in progress.
   */
  public void begin() {
    if (!running.compareAndSet(false, true)) {
      LOG.info("defragment: under way already");
      return;
    }
    store.whenRemoved(
        store.compactRevision(),
        removed -> {
          try {
            thread.execute(() -> run(removed));
          } catch (RejectedExecutionException e) {
            // This node is stopping.
            running.set(false);
          } catch (OutOfMemoryError noThread) {
            running.set(false);
            throw noThread;
          }
        });
  }

  private void run(boolean removed) {
    try {
      if (!removed) {
        // The store was closed.
        return;
      }
      long before = store.sizeOnDisk();
      long room = usable.bytes() - reserve;
      if (room < before) {
        LOG.warnf(
            "defragment: not begun, as the disk has no room for %d bytes beside the reserve; RocksDB goes on to give back space by itself",
            before);
        return;
      }
      LOG.infof("defragment: begun, %d bytes on disk", before);
      if (store.reclaim()) {
        LOG.infof("defragment: done, %d bytes on disk", store.sizeOnDisk());
      } else {
        LOG.info("defragment: given up, as the store is closed or replaced");
      }
    } catch (NoSpaceException | IOException e) {
      LOG.warnf("defragment: given up: %s", e);
    } catch (RuntimeException e) {
      // If the store has not failed, it was closed during the run. That is no error.
      store.failure().ifPresentOrElse(fatal, () -> LOG.infof("defragment: given up: %s", e));
    } finally {
      running.set(false);
    }
  }

  /** Does not wait for a run in progress. It ends when the store is closed. */
  @Override
  public void close() {
    thread.shutdown();
  }
}
