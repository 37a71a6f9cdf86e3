package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Version;
import java.util.Iterator;
import java.util.function.Function;

/**
 * A scan that replaces the versions of some keys. For these keys, the version comes from a function
 * and not from the rows.
 */
public final class MergedScan implements Source.Scan {
  private final Source.Scan rows;
  private final Iterator<ByteString> keys;
  private final Function<ByteString, Version> known;
  private boolean rowsLeft;

  /** Null after the last of these keys. */
  private ByteString nextKey;

  private ByteString key;
  private Version version;

  /**
   * @param keys keys whose rows are replaced, in order and in the range of the rows
   * @param known returns the version of such a key, or null if the key does not exist
   */
  public MergedScan(
      Source.Scan rows, Iterator<ByteString> keys, Function<ByteString, Version> known) {
    this.rows = rows;
    this.keys = keys;
    this.known = known;
    rowsLeft = rows.next();
    advance();
  }

  private void advance() {
    nextKey = keys.hasNext() ? keys.next() : null;
  }

  @Override
  public boolean next() {
    while (rowsLeft || nextKey != null) {
      int order = order();
      if (order < 0) {
        key = rows.key();
        version = rows.version();
        rowsLeft = rows.next();
        return true;
      }
      if (order == 0) {
        rowsLeft = rows.next();
      }
      key = nextKey;
      version = known.apply(key);
      advance();
      if (version != null) {
        return true;
      }
    }
    return false;
  }

  private int order() {
    if (!rowsLeft) {
      return 1;
    }
    return nextKey == null
        ? -1
        : ByteString.unsignedLexicographicalComparator().compare(rows.key(), nextKey);
  }

  @Override
  public ByteString key() {
    return key;
  }

  @Override
  public Version version() {
    return version;
  }

  @Override
  public void close() {
    rows.close();
  }
}
