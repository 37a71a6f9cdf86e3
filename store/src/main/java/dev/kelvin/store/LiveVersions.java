package dev.kelvin.store;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.DatabaseSource;
import java.util.ArrayList;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Visits all keys that exist at a revision, in their order and with their values. */
@NullMarked
final class LiveVersions {
  private static final int BATCH_KEYS = 256;
  private static final int BATCH_BYTES = 1 << 20;

  private LiveVersions() {}

  /** Returns the number of the keys. */
  static long visit(DatabaseSource source, long revision, BiConsumer<ByteString, Version> visitor) {
    long count = 0;
    try (var scan =
        revision == source.revision()
            ? source.once(ByteString.EMPTY, null)
            : source.scan(ByteString.EMPTY, null, revision)) {
      for (boolean more = scan.next(); more; ) {
        var keys = new ArrayList<ByteString>();
        var versions = new ArrayList<Version>();
        long bytes = 0;
        for (; more && keys.size() < BATCH_KEYS && bytes < BATCH_BYTES; more = scan.next()) {
          keys.add(scan.key());
          versions.add(scan.version());
          bytes += keys.getLast().size() + source.valueSize(versions.getLast());
          if (source.retired()) {
            throw new RangeCursor.GoneException();
          }
        }
        var values = source.withValues(versions);
        for (int i = 0; i < keys.size(); i++, count++) {
          visitor.accept(keys.get(i), values.get(i));
        }
      }
    }
    return count;
  }
}
