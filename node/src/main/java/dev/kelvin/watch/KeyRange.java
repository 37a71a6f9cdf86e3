package dev.kelvin.watch;

import com.google.protobuf.ByteString;
import java.util.Comparator;

/**
 * The keys of a watch.
 *
 * @param from first key
 * @param end first key after the range; empty if the range is a single key; null if it has no end
 */
record KeyRange(ByteString from, ByteString end) {
  static final Comparator<ByteString> ORDER = KeyRange::compare;

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /**
   * Converts the range of a request. There, an empty key stands for the first possible key, and an
   * end of one zero byte for no end.
   */
  static KeyRange of(ByteString key, ByteString rangeEnd) {
    return new KeyRange(key.isEmpty() ? ZERO : key, rangeEnd.equals(ZERO) ? null : rangeEnd);
  }

  /** Protobuf's comparator reads byte by byte, which is slow for keys with a long common prefix. */
  private static int compare(ByteString a, ByteString b) {
    int at = a.asReadOnlyByteBuffer().mismatch(b.asReadOnlyByteBuffer());
    return at < 0 || at == a.size() || at == b.size()
        ? Integer.compare(a.size(), b.size())
        : Byte.compareUnsigned(a.byteAt(at), b.byteAt(at));
  }

  boolean single() {
    return end != null && end.isEmpty();
  }

  boolean empty() {
    return end != null && !end.isEmpty() && ORDER.compare(from, end) >= 0;
  }
}
