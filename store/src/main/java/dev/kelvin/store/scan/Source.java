package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Version;
import java.util.List;

/** A state of the store at which ranges and compares can be evaluated. */
public interface Source {
  long revision();

  /** Returns the revision of the last compaction; -1 before the first. */
  long compact();

  RevisionSkips skips();

  /**
   * Returns the version of a key at a revision, or null if the key does not exist then. The
   * revision must not be before {@link #compact}. A revision after the current one gives the newest
   * version.
   */
  Version at(ByteString key, long revision);

  /**
   * Returns the keys that exist at a revision, in order.
   *
   * @param end exclusive; null for no end
   */
  Scan scan(ByteString from, ByteString end, long revision);

  /**
   * As {@link #scan}, but can also return keys that do not exist at the revision ({@link
   * Scan#exists}). So the caller can pause among many of them.
   */
  default Scan walk(ByteString from, ByteString end, long revision) {
    return scan(from, end, revision);
  }

  /**
   * Returns the number of keys in a range at a revision.
   *
   * @return -1 if this needs a scan
   */
  default long count(ByteString from, ByteString end, long revision) {
    return -1;
  }

  /** Returns the number of keys that can be scanned in the time that {@link #count} takes. */
  default int countedKeys(long revision) {
    return Integer.MAX_VALUE;
  }

  /**
   * Returns the number of keys that {@link #learn} got for the same range and revision, or -1. For
   * example, the end of one page tells how many keys the rest of the range has.
   */
  default long known(ByteString from, ByteString end, long revision) {
    return -1;
  }

  /** Remembers the number of keys in a range at a revision for some time. */
  default void learn(ByteString from, ByteString end, long revision, long count) {
    // This pays only for a source that many requests read.
  }

  /**
   * Returns whether the source is about to be closed, which waits for those who read it. A long
   * scan should then end with a {@link dev.kelvin.store.model.RangeCursor.GoneException}.
   *
   * @throws java.util.concurrent.CancellationException if the client of the scan has gone
   */
  default boolean retired() {
    return false;
  }

  /** Returns the version with its value, which may have to be read. */
  Version withValue(Version version);

  /** Returns the length of a version's value in bytes. */
  default int valueSize(Version version) {
    return withValue(version).value().size();
  }

  /** Releases what reading values has kept of the database. */
  default void pause() {
    // Only a source that is read in steps has to do this.
  }

  /** As {@link #withValue}, for several versions. */
  default List<Version> withValues(List<Version> versions) {
    return versions.stream().map(this::withValue).toList();
  }

  /** Returns a key's version with its value if that is in memory, otherwise as it is. */
  default Version cached(ByteString key, Version version) {
    return version;
  }

  /** Iterates over keys. The caller must close it. */
  interface Scan extends AutoCloseable {
    boolean next();

    /** Returns false for a key without a version, which only {@link #walk} returns. */
    default boolean exists() {
      return true;
    }

    ByteString key();

    Version version();

    @Override
    void close();
  }
}
