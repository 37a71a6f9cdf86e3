package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.ChangedKeys;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.MergedScan;
import dev.kelvin.store.scan.Source;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the database with the changes that a batch had made on top of it at some moment. It
 * shows one revision. What readers have learned about published revisions does not apply to it.
 *
 * @param changed the keys that the batch has changed, then or later
 * @param version returns the version that such a key had then, or null if it did not exist
 */
@NullMarked
record PinnedSource(
    DatabaseSource rows,
    long revision,
    NavigableMap<ByteString, ?> changed,
    Function<ByteString, @Nullable Version> version)
    implements Source, AutoCloseable {
  /** For a database that has all changes. */
  PinnedSource(DatabaseSource rows, long revision) {
    this(rows, revision, new TreeMap<>(ByteString.unsignedLexicographicalComparator()), _ -> null);
  }

  @Override
  public long compact() {
    return rows.compact();
  }

  @Override
  public RevisionSkips skips() {
    return rows.skips();
  }

  @Override
  public @Nullable Version at(ByteString key, long at) {
    return changed.containsKey(key) ? version.apply(key) : rows.at(key, revision);
  }

  @Override
  public Scan scan(ByteString from, ByteString end, long at) {
    return new MergedScan(
        rows.scan(from, end, revision),
        ChangedKeys.between(changed, from, end).keySet().iterator(),
        version);
  }

  @Override
  public boolean retired() {
    return rows.retired();
  }

  @Override
  public Version withValue(Version bare) {
    return rows.withValue(bare);
  }

  @Override
  public List<Version> withValues(List<Version> bare) {
    return rows.withValues(bare);
  }

  @Override
  public int valueSize(Version version) {
    return version.value() == null ? rows.valueSize(version) : version.value().size();
  }

  @Override
  public void pause() {
    rows.pause();
  }

  @Override
  public void close() {
    rows.close();
  }
}
