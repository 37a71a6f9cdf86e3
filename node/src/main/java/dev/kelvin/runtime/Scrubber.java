package dev.kelvin.runtime;

import dev.kelvin.datadir.DivergenceException;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.log.CorruptLogException;
import dev.kelvin.raft.CompactedException;
import dev.kelvin.raft.Entry;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.task.LowPriority;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Looks for damage in a member's data, so that it is found before a second disk has some: it
 * verifies the checksums of all files, and then compares the keys with those of the other voters.
 */
@NullMarked
final class Scrubber implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.check");
  private static final long BYTES_PER_SECOND = 16 << 20;
  private static final long BATCH_BYTES = 1 << 20;

  /** Time for the others to apply the revision that is compared. */
  private static final long APPLY_MILLIS = 500;

  private final RaftGroup group;
  private final HashComparison hashes;
  private final Consumer<Throwable> fatal;

  /** An interrupt would close the files of the log. */
  private final CountDownLatch closed = new CountDownLatch(1);

  Scrubber(RaftGroup group, HashComparison hashes, Consumer<Throwable> fatal) {
    this.group = group;
    this.hashes = hashes;
    this.fatal = fatal;
  }

  void start(Duration interval) {
    if (!interval.isZero()) {
      LowPriority.of(Thread.ofPlatform().name("kelvin-scrub").daemon().factory())
          .newThread(() -> run(interval.toMillis()))
          .start();
    }
  }

  private void run(long intervalMillis) {
    // Members that have started together do not check together.
    long waitMillis = ThreadLocalRandom.current().nextLong(intervalMillis / 4, intervalMillis);
    while (closed.getCount() > 0) {
      try {
        pause(waitMillis);
        check();
      } catch (CorruptLogException | DivergenceException e) {
        // The store reports its damage itself.
        if (closed.getCount() > 0) {
          fatal.accept(e);
        }
        return;
      } catch (IOException | RuntimeException e) {
        if (closed.getCount() > 0) {
          LOG.warnf("the check for damage did not finish: %s", e);
        }
      }
      waitMillis = intervalMillis;
    }
  }

  private void check() throws IOException {
    long bytes = verifyLog() + verifyTables();
    long revision = group.store().revision();
    pause(APPLY_MILLIS);
    int agreeing = hashes.compare(revision);
    // A copy is opened as at a start, which reads the store's list of files.
    group.store().export(SnapshotExport.Format.NATIVE, 0, "").close();
    LOG.infof(
        "verified %d MiB; %d other voters have the same keys at revision %d",
        bytes >> 20, agreeing, revision);
  }

  private long verifyLog() {
    var log = group.log();
    long end = Math.min(log.lastIndex(), group.store().applied().index()) + 1;
    long bytes = 0;
    long next = log.firstIndex();
    while (next < end) {
      try {
        var entries = log.entries(next, end, BATCH_BYTES);
        next += entries.size();
        bytes += pace(entries.stream().mapToLong(Entry::size).sum());
      } catch (CompactedException e) {
        next = log.firstIndex();
      }
    }
    return bytes;
  }

  private long verifyTables() {
    long bytes = 0;
    for (var file : group.store().files().tableFiles()) {
      try {
        group.store().files().verifyOnDisk(file);
      } catch (StoreException e) {
        if (group.store().files().tableFiles().contains(file)) {
          throw e;
        }
      }
      bytes += pace(file.toFile().length());
    }
    return bytes;
  }

  private long pace(long bytes) {
    pause(bytes * 1000 / BYTES_PER_SECOND);
    return bytes;
  }

  /**
   * @throws CancellationException if the member has stopped
   */
  private void pause(long millis) {
    try {
      if (!closed.await(millis, TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      close();
    }
    throw new CancellationException();
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
