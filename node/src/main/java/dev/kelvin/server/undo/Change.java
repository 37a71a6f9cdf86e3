package dev.kelvin.server.undo;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.KeyHistories;
import dev.kelvin.store.model.KeyHistories.Versions;
import dev.kelvin.store.model.Version;
import org.jspecify.annotations.Nullable;

/**
 * A key as it is at the revision of the preview, and as it is to be. Null stands for a missing key.
 *
 * @param source the revision that has {@code after}, or the number of its entry in the file
 */
record Change(
    KeyHistories store,
    Versions versions,
    @Nullable Version before,
    @Nullable Version after,
    long source) {
  /** More than a compare and an operation take beside keys and values. */
  static final int OPERATION_BYTES = 64;

  /** Returns the version of a key that exists at a revision. */
  static @Nullable Version live(Versions versions, long revision) {
    var version = versions.at(revision);
    return version == null || version.deleted() ? null : version;
  }

  ByteString key() {
    return versions.key();
  }

  boolean creates() {
    return before == null;
  }

  boolean deletes() {
    return after == null;
  }

  long leaseBefore() {
    return before == null ? 0 : before.lease();
  }

  long leaseAfter() {
    return after == null ? 0 : after.lease();
  }

  Change withoutLease() {
    return after == null
        ? this
        : new Change(
            store,
            versions,
            before,
            new Version(after.mod(), after.sub(), 0, 1, 0, after.value(), after.valueBytes()),
            source);
  }

  boolean isEmpty() {
    return isTarget(before);
  }

  /** Whether somebody has written or deleted the key after a revision. */
  boolean isOutdated(long revision) {
    return versions.after(revision) != null;
  }

  /** Whether the key is now as it is to be. */
  boolean isMade() {
    return isTarget(live(versions, Long.MAX_VALUE));
  }

  private boolean isTarget(@Nullable Version version) {
    if (version == null || after == null) {
      return version == null && after == null;
    }
    return version.lease() == after.lease()
        && ((version.mod() == after.mod() && version.sub() == after.sub())
            || (store.valueBytes(version) == store.valueBytes(after)
                && store.value(version).equals(store.value(after))));
  }

  long valueBytes() {
    return after == null ? 0 : store.valueBytes(after);
  }

  /** What it adds to the keys and values of a tenant. */
  long addedBytes() {
    return (after == null ? 0 : key().size() + valueBytes())
        - (before == null ? 0 : (long) key().size() + store.valueBytes(before));
  }

  /** The key is in the compare, too. */
  long requestBytes() {
    return OPERATION_BYTES + 2L * key().size() + valueBytes();
  }
}
