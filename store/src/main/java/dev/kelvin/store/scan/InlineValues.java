package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.RowFormat;
import java.util.ArrayList;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps small values in the rows of newest versions, while that is allowed. A row is right with its
 * value and without. A read that meets one without starts a pass over all keys, which adds the
 * values. So nothing about the pass is stored, and it does not matter which releases have had the
 * store in between.
 */
@NullMarked
public final class InlineValues {
  private static final int PIECE_KEYS = 20_000;

  /** Writes wait while the rows of a piece are compared and written. */
  private static final int PIECE_ROWS = 256;

  private static final int PIECE_KEY_BYTES = 1 << 20;

  private final CachedDatabase database;
  private volatile boolean allowed;
  private volatile boolean due;
  private ByteString next = ByteString.EMPTY;

  InlineValues(CachedDatabase database) {
    this.database = database;
  }

  public void allow(boolean now) {
    allowed = now;
  }

  /** Encodes the row of a newest version. */
  public byte[] row(Version version) {
    return RowFormat.nowValue(version, allowed);
  }

  /** Decodes the row of a newest version. Any thread. */
  public Version read(byte[] row) {
    var version = RowFormat.nowVersion(row);
    if (!due && lacksValue(version)) {
      due = true;
    }
    return version;
  }

  /** A row of 0.1.0 does not tell the length of its value, and gets at least that. */
  private static boolean lacksValue(Version version) {
    return version.value() == null && version.valueBytes() <= RowFormat.INLINE_BYTES;
  }

  public boolean due() {
    return due && allowed;
  }

  /** Does the next piece of the pass. For one thread at a time. */
  public void piece() {
    var replacements = new ArrayList<Database.Replacement>();
    try (var source = DatabaseSource.snapshot(database);
        var keys = source.onceFrom(next.toByteArray())) {
      boolean more = keys.next();
      for (long scanned = 0, keyBytes = 0;
          more
              && scanned < PIECE_KEYS
              && keyBytes < PIECE_KEY_BYTES
              && replacements.size() < PIECE_ROWS;
          scanned++, more = keys.next()) {
        keyBytes += keys.key().size();
        var version = keys.version();
        if (lacksValue(version)) {
          replacements.add(replacement(source, keys.key(), version));
        }
      }
      if (!replacements.isEmpty()) {
        database.replace(replacements);
      }
      next = more ? keys.key() : ByteString.EMPTY;
      due = more;
    }
  }

  /** The lookup of the row also brings it into memory, where it is compared. */
  private static Database.Replacement replacement(
      DatabaseSource source, ByteString key, Version version) {
    var row = RowFormat.now(key);
    return new Database.Replacement(
        UnsafeByteOperations.unsafeWrap(row),
        UnsafeByteOperations.unsafeWrap(source.get(row)),
        UnsafeByteOperations.unsafeWrap(RowFormat.nowValue(source.withValue(version), true)));
  }
}
