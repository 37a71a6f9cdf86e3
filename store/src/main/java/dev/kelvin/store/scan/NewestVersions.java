package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Version;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the newest versions beside a scan of the history. Most keys have not changed since
 * the revision that it reads, and their small values then need no lookup.
 */
@NullMarked
public final class NewestVersions implements AutoCloseable {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  /** Null while the rows of newest versions are behind. */
  private final Source.@Nullable Scan rows;

  private boolean more;

  /** The parameters are those of a scan. */
  public NewestVersions(
      DatabaseSource source, ByteString from, @Nullable ByteString end, boolean cached) {
    rows = source.meta().indexed() ? source.now(from, end, cached) : null;
    try {
      more = rows != null && rows.next();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Returns the newest version of a key, or null if it has none or that is not known. The keys must
   * come in their order.
   */
  public @Nullable Version of(ByteString key) {
    for (; rows != null && more; more = rows.next()) {
      int order = ORDER.compare(rows.key(), key);
      if (order >= 0) {
        return order == 0 ? rows.version() : null;
      }
    }
    return null;
  }

  @Override
  public void close() {
    if (rows != null) {
      rows.close();
    }
  }
}
