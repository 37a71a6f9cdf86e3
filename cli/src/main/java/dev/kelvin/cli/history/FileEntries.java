package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.proto.undo.UndoFile;
import dev.kelvin.proto.undo.UndoResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads from an export or a backup the entries that the steps of an import ask for. */
@NullMarked
final class FileEntries implements AutoCloseable {
  private static final int MAX_ENTRIES = 128;
  private static final int MAX_BYTES = 256 << 10;

  private final KeySource source;
  private final ByteString prefix;

  /** By their numbers: the entries of the next transaction, and those that no step has passed. */
  private final Map<Long, UndoFile.Entry> kept = new HashMap<>();

  private KeySource.@Nullable Cursor keys;
  private long readEntries;
  private long passedEntries;

  FileEntries(KeySource source, ByteString prefix) {
    this.source = source;
    this.prefix = prefix;
  }

  /** Fills the file of the request after a response. */
  void fill(UndoFile.Builder file, UndoResponse last) throws IOException {
    file.clearEntries().clearEnds();
    if (last.getNextEntry() < passedEntries) {
      close();
    }
    passedEntries = last.getNextEntry();
    var pending = Set.copyOf(last.getTxnEntriesList());
    kept.keySet().removeIf(n -> (n < passedEntries || n >= readEntries) && !pending.contains(n));
    if (last.getTxnKeys() > 0) {
      last.getTxnEntriesList().stream().map(kept::get).forEachOrdered(file::addEntries);
      return;
    }
    long freeBytes = Math.min(MAX_BYTES, last.getMaxValueBytes());
    for (int i = 0; i < MAX_ENTRIES; i++) {
      var entry = entry(passedEntries + i, last.getMaxValueBytes());
      if (entry == null) {
        file.setEnds(true);
        return;
      }
      freeBytes -= entry.getSerializedSize();
      if (freeBytes < 0 && i > 0) {
        return;
      }
      file.addEntries(entry);
    }
  }

  private UndoFile.@Nullable Entry entry(long number, long maxValueBytes) throws IOException {
    if (number < readEntries) {
      return kept.get(number);
    }
    if (keys == null) {
      var range = Keys.Range.ofPrefix(prefix);
      keys = source.open(range.key(), range.end());
    }
    var kv = keys.next();
    if (kv == null) {
      return null;
    }
    boolean tooLarge = kv.getValue().size() > maxValueBytes;
    var entry =
        UndoFile.Entry.newBuilder()
            .setSuffix(kv.getKey().substring(prefix.size()))
            .setValue(tooLarge ? ByteString.EMPTY : kv.getValue())
            .setTooLarge(tooLarge)
            .setLease(kv.getLease())
            .build();
    kept.put(readEntries++, entry);
    return entry;
  }

  /** The next entry is the first one again. */
  @Override
  public void close() {
    if (keys != null) {
      keys.close();
    }
    keys = null;
    readEntries = 0;
  }
}
