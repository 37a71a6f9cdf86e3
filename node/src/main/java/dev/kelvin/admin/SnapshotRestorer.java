package dev.kelvin.admin;

import dev.kelvin.config.StorageSettings;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.StartException;
import dev.kelvin.datadir.Storage;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.task.PeriodicTask;
import java.io.File;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Founds clusters from snapshot files. It does so at the start of a node, or when the admin service
 * asks for it. Then it works in the background, because a large file takes long, and the node's
 * status shows the result.
 */
public final class SnapshotRestorer {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /**
   * After a failure, the same file is not read again for this time, however often a caller asks. In
   * nanoseconds.
   */
  private static final long PAUSE = TimeUnit.SECONDS.toNanos(10);

  private static final long REPORT_MILLIS = 10_000;

  private final ManagedNode node;
  private final DataDirectory directory;
  private final StorageSettings settings;

  private volatile boolean running;
  private volatile String refusal = "";
  private volatile Restoration failed;
  private volatile long failedAt;

  public SnapshotRestorer(ManagedNode node, DataDirectory directory, StorageSettings settings) {
    this.node = node;
    this.directory = directory;
    this.settings = settings;
  }

  /**
   * Founds a cluster. The node stays in its waiting phase until the whole file is verified and on
   * the disk. It also waits after a crash in between.
   *
   * @throws StartException if the file is not usable or does not fit on the disk. The directory is
   *     empty again.
   */
  public void restore(long clusterId, Restoration from, Optional<String> rootHash) {
    // The admin service can already be called.
    running = true;
    try {
      node.founded(clusterId, take(clusterId, from, rootHash));
    } finally {
      running = false;
    }
  }

  private Member take(long clusterId, Restoration from, Optional<String> rootHash) {
    var self = node.founder();
    LOG.infof("founding cluster %016x as member %016x from %s", clusterId, self.id(), from.file());
    directory.clear(self.incarnation());
    Restoration.Result result;
    try (var timer = Executors.newSingleThreadScheduledExecutor()) {
      PeriodicTask.start(
          timer,
          REPORT_MILLIS,
          "The report of progress",
          () ->
              LOG.infof(
                  "reading a snapshot of %d MiB: the store has %d MiB so far",
                  bytes(from.file().toFile()) >> 20, bytes(directory.store().toFile()) >> 20));
      result = Storage.restore(directory, settings, clusterId, self, from, rootHash);
    } catch (BadSnapshotFileException | NoSpaceException | UncheckedIOException e) {
      directory.clear(self.incarnation());
      var remedy =
          e instanceof NoSpaceException ? "; the disk needs twice the size of the snapshot" : "";
      throw new StartException(
          "cannot found a cluster from a snapshot: " + e.getMessage() + remedy, e);
    }

    var header = result.header();
    LOG.infof(
        "took over %d keys and %d leases of %s at revision %d; going on at revision %d",
        header.keys(),
        header.leases(),
        header.cluster() == 0 ? "etcd" : "cluster %016x".formatted(header.cluster()),
        header.revision(),
        result.revision());
    return self;
  }

  /** Files that are deleted meanwhile count as empty. */
  private static long bytes(File file) {
    var files = file.listFiles();
    return files == null
        ? file.length()
        : Stream.of(files).mapToLong(SnapshotRestorer::bytes).sum();
  }

  /** Whether a restoration is in progress. Nothing else may change the node meanwhile. */
  boolean running() {
    return running;
  }

  /** The reason for the last failure; empty if no restoration has failed. */
  String refusal() {
    return refusal;
  }

  /**
   * Starts a restoration in the background. Does nothing if one is in progress, or if the same one
   * failed a moment ago. Not thread-safe.
   */
  void begin(long clusterId, Restoration from, Optional<String> rootHash) {
    boolean again = from.equals(failed) && System.nanoTime() - failedAt < PAUSE;
    // A restoration may have ended since the caller looked at the identity.
    if (running || again || node.identity().isMember()) {
      return;
    }
    running = true;
    Thread.ofPlatform().name("kelvin-restore").daemon().start(() -> run(clusterId, from, rootHash));
  }

  private void run(long clusterId, Restoration from, Optional<String> rootHash) {
    try {
      var self = taken(clusterId, from, rootHash);
      if (self.isPresent()) {
        node.founded(clusterId, self.get());
      }
    } catch (RuntimeException e) {
      // The node may be a member only in part. A restart finds out from the disk what it is.
      node.die(e);
    } finally {
      running = false;
    }
  }

  private Optional<Member> taken(long clusterId, Restoration from, Optional<String> rootHash) {
    try {
      return Optional.of(take(clusterId, from, rootHash));
    } catch (StartException e) {
      LOG.error(e.getMessage());
      refusal = e.getMessage();
      failedAt = System.nanoTime();
      failed = from;
      return Optional.empty();
    }
  }
}
