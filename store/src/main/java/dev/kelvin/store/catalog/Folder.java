package dev.kelvin.store.catalog;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.read.Ranges;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The keys with a prefix that somebody may read. */
record Folder(ByteString prefix, KeyRanges readable) {
  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  /** Keys in summaries are cut at this length. */
  static final int NAME_BYTES = 1024;

  /**
   * Neighbouring keys of a folder.
   *
   * @param end exclusive; null for no end
   */
  record Span(ByteString from, @Nullable ByteString end) {}

  /** Returns the first span that is not before a key. Null is the place after all keys. */
  @Nullable Span spanFrom(@Nullable ByteString key) {
    if (key == null) {
      return null;
    }
    var from = readable.ceiling(ORDER.compare(key, prefix) < 0 ? prefix : key);
    if (from == null || !from.startsWith(prefix)) {
      return null;
    }
    var end = readable.endAfter(from);
    return new Span(from, end != null && end.startsWith(prefix) ? end : after(prefix));
  }

  /** Returns the folder directly below this one that has a key, or else the key. */
  ByteString child(ByteString key) {
    return upTo(key, "/");
  }

  /** As {@link #child}, but a colon ends a group too, as in {@code session:7}. */
  ByteString group(ByteString key) {
    return upTo(key, "/:");
  }

  private ByteString upTo(ByteString key, String separators) {
    for (int i = prefix.size(); i < key.size(); i++) {
      if (separators.indexOf(key.byteAt(i) & 0xff) >= 0) {
        return copy(key, i + 1);
      }
    }
    return key;
  }

  boolean isFolder(ByteString child) {
    return child.size() > prefix.size() && child.byteAt(child.size() - 1) == '/';
  }

  /** Returns the first key after all with a prefix. */
  static @Nullable ByteString after(ByteString prefix) {
    return Ranges.end(new KeyPrefix(prefix).end());
  }

  static ByteString name(ByteString key) {
    return key.size() > NAME_BYTES ? copy(key, NAME_BYTES) : key;
  }

  /** A substring would keep all of a long key in memory. */
  private static ByteString copy(ByteString key, int bytes) {
    return ByteString.copyFrom(key.asReadOnlyByteBuffer(), bytes);
  }
}
