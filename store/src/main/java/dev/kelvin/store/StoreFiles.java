package dev.kelvin.store;

import dev.kelvin.store.model.Journals;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.rocks.StoreSizes;
import dev.kelvin.store.snapshot.Checkpoints;
import java.nio.file.Path;
import java.util.List;

/** The upkeep of a store's files: their sizes, free space and checksums. Thread-safe. */
public final class StoreFiles {
  private final LiveStore live;
  private volatile boolean inlining;

  StoreFiles(LiveStore live) {
    this.live = live;
  }

  boolean inlinesValues() {
    return inlining;
  }

  /**
   * Sets whether the store keeps small values twice, to make ranges faster. At first it does not.
   */
  public void inlineValues(boolean allowed) {
    inlining = allowed;
    live.open.database().inlineValues().allow(allowed);
  }

  /**
   * Rewrites the files without the removed rows. This can take long, and needs {@link
   * StoreSizes#mergeBytes} of free space.
   *
   * @return false if the store was closed or replaced in the meantime
   * @throws dev.kelvin.store.model.NoSpaceException when the disk is full
   */
  public boolean reclaim() {
    return live.use(state -> state.database().reclaim(false));
  }

  /**
   * As {@link #reclaim}, for a user. It leaves most of the disk's speed to other work, and no name
   * of a removed key in any file.
   */
  public boolean purge() {
    return live.use(
        state -> {
          state.shortenDeletedNames();
          boolean done = state.database().reclaim(true);
          if (done) {
            state.database().renewManifest();
          }
          return done;
        });
  }

  /**
   * Removes what the cluster has compacted, although this store has not applied that entry. It is
   * for a store that waits to be replaced by a snapshot. Readers see the compaction at once.
   * Entries that are still applied have the same effect as on other members.
   */
  public void removeEarly(long compaction) {
    live.open.database().compactEarly(compaction);
  }

  /**
   * The last compaction, as far as no undo has pinned it; or an {@linkplain #removeEarly early}
   * one.
   */
  public long removableRevision() {
    var state = live.open;
    var meta = state.meta();
    return Math.max(
        Math.min(meta.compact(), Journals.undoRevision(meta.journal())),
        state.database().earlyCompaction());
  }

  /** As {@link ReplacedVersions#after}. */
  public ReplacedVersions replacedAfter(long revision, long maxBytes) {
    return live.read(source -> ReplacedVersions.after(source, revision, maxBytes));
  }

  /** The bytes that events take in files, for each of their own. */
  public double compression() {
    return live.open.database().compression();
  }

  public StoreSizes sizes() {
    return live.use(state -> state.database().sizes());
  }

  /** As {@link dev.kelvin.store.rocks.Database#measure}. For one thread at a time. */
  public void measure() {
    live.use(
        state -> {
          state.database().measure();
          return null;
        });
  }

  /**
   * The {@link dev.kelvin.store.snapshot.FileCheck} for checkpoints. A damaged file is a {@link
   * Store#failure} of the store, which shares it.
   */
  public void verify(Path file) {
    try {
      Checkpoints.verify(file, live.open.database().path(), false);
    } catch (StoreException e) {
      throw live.failIfDamaged(e);
    }
  }

  /** Returns the table files of the database. Any of them can be deleted at any time. */
  public List<Path> tableFiles() {
    return live.use(
        state ->
            state.database().db().getLiveFilesMetaData().stream()
                .map(file -> Path.of(file.path(), file.fileName()))
                .toList());
  }

  /** As {@link #verify}, but past the system's cache, which can hide what the disk holds. */
  public void verifyOnDisk(Path file) {
    try {
      Checkpoints.verify(file, live.open.database().path(), true);
    } catch (StoreException e) {
      if (e.isDamage()) {
        throw live.failIfDamaged(e);
      }
      // Not every file system has direct reads.
      verify(file);
    }
  }
}
