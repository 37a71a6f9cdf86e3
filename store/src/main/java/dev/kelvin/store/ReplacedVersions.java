package dev.kelvin.store;

import dev.kelvin.store.model.Change;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.DatabaseSource;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * What a compaction of some revisions would remove.
 *
 * @param throughRevision the last of these revisions
 * @param bytes of the rows, without compression
 * @param writtenBytes what these revisions have added, counted in the same way
 */
@NullMarked
public record ReplacedVersions(long throughRevision, long bytes, long writtenBytes) {
  /** What the event and the history row of a version take beside their keys and the value. */
  private static final int VERSION_BYTES = 120;

  /** Measures the revisions after one, until it has read or found about so many bytes. */
  static ReplacedVersions after(DatabaseSource source, long revision, long maxBytes) {
    var visitor =
        new Predicate<Change>() {
          long last = revision;
          long readBytes;
          long foundBytes;

          @Override
          public boolean test(Change change) {
            if (change.revision() > last && Math.max(readBytes, foundBytes) >= maxBytes) {
              return false;
            }
            last = change.revision();
            readBytes += VERSION_BYTES + change.kv().getSerializedSize();
            foundBytes += removedBytes(source, change);
            return !source.retired();
          }
        };
    long through = source.events(revision + 1, 0, visitor);
    return new ReplacedVersions(Math.max(revision, through), visitor.foundBytes, visitor.readBytes);
  }

  private static long removedBytes(DatabaseSource source, Change change) {
    var key = change.kv().getKey();
    long rowBytes = VERSION_BYTES + 2L * key.size();
    var name =
        RowFormat.history(RowFormat.historyPrefix(key), change.previousMod(), change.previousSub());
    var row = change.previousMod() == 0 ? null : source.get(name);
    long replaced =
        row == null ? 0 : rowBytes + source.valueSize(RowFormat.historyVersion(name, row));
    return replaced + (change.kv().getVersion() == 0 ? rowBytes : 0);
  }
}
