package dev.kelvin.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * An encoded request with a placeholder for the key. To create the request for a key, it copies the
 * bytes and writes the digits of the key. All keys have the same length, so nothing else in the
 * message changes.
 */
public final class Template {
  private static final String HOLE = "#KEY#";

  private final byte[] bytes;
  private final int[] holes;
  private final int keyLength;

  /** Encodes {@code message}. Its keys must be the placeholder, {@link #hole(int)}. */
  Template(MessageLite message, int keyLength) {
    this.bytes = message.toByteArray();
    this.keyLength = keyLength;
    byte[] hole = hole(keyLength).toByteArray();
    List<Integer> found = new ArrayList<>();
    for (int at = 0; at + keyLength <= bytes.length; at++) {
      if (java.util.Arrays.equals(bytes, at, at + keyLength, hole, 0, keyLength)) {
        found.add(at);
      }
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException("no place for the key in the message");
    }
    this.holes = found.stream().mapToInt(Integer::intValue).toArray();
  }

  /** The least length with which this many keys differ. */
  public static int shortestKeyBytes(int keys) {
    return Math.max(HOLE.length(), 1 + Integer.toString(keys - 1).length());
  }

  /** The placeholder for a key of this length. */
  static ByteString hole(int keyLength) {
    if (keyLength < HOLE.length()) {
      throw new IllegalArgumentException("keys need at least " + HOLE.length() + " bytes");
    }
    return ByteString.copyFromUtf8(HOLE + "#".repeat(keyLength - HOLE.length()));
  }

  /**
   * The key for a number: the letter {@code k}, and then the number in decimal, with leading zeros.
   */
  public static byte[] key(long number, int keyLength) {
    var key = new byte[keyLength];
    write(number, key, 0, keyLength);
    return key;
  }

  /** The number of a key made by {@link #key}. */
  public static long number(byte[] key) {
    return Long.parseLong(new String(key, 1, key.length - 1, StandardCharsets.US_ASCII));
  }

  byte[] request(long number) {
    byte[] request = bytes.clone();
    for (int hole : holes) {
      write(number, request, hole, keyLength);
    }
    return request;
  }

  /** Writes the key for a number, as {@link #key} returns it, into an array. */
  static void write(long number, byte[] into, int at, int length) {
    long rest = number;
    for (int i = at + length - 1; i > at; i--) {
      into[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    if (rest != 0) {
      throw new IllegalArgumentException("number " + number + " does not fit the key length");
    }
    into[at] = 'k';
  }
}
