package dev.kelvin.request;

import com.google.protobuf.ByteString;

/** All keys with the same prefix, as a range of etcd's API. */
public record KeyPrefix(ByteString bytes) {
  public static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** First key of the range. */
  public ByteString from() {
    return bytes.isEmpty() ? ZERO : bytes;
  }

  /** First key after the range; one zero byte if the range has no end. */
  public ByteString end() {
    for (int last = bytes.size() - 1; last >= 0; last--) {
      if (bytes.byteAt(last) != (byte) 0xff) {
        var end = bytes.substring(0, last + 1).toByteArray();
        end[last]++;
        return ByteString.copyFrom(end);
      }
    }
    return ZERO;
  }
}
