package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * The position at which a listing continues. It is opaque to clients: the base64 encoding of a
 * format number (1 byte), the revision (8 bytes), the length of the prefix (4 bytes), the prefix,
 * the start of the next page, and a CRC-32C of all of these (4 bytes).
 *
 * @param revision revision whose data all pages show
 * @param next the next page begins with the first key that is not less than this one
 */
record PageToken(long revision, ByteString prefix, ByteString next) {
  private static final byte FORMAT = 1;
  private static final int FIXED = 1 + 8 + 4 + 4;

  /**
   * Returns the shortest start for a page that ends between two neighbouring keys. Keys can be too
   * long for a URL.
   */
  static ByteString between(ByteString last, ByteString next) {
    int common = 0;
    while (common < last.size() && last.byteAt(common) == next.byteAt(common)) {
      common++;
    }
    return next.substring(0, common + 1);
  }

  String encode() {
    var bytes = ByteBuffer.allocate(FIXED + prefix.size() + next.size());
    bytes.put(FORMAT).putLong(revision).putInt(prefix.size());
    bytes.put(prefix.asReadOnlyByteBuffer()).put(next.asReadOnlyByteBuffer());
    bytes.putInt(checksum(bytes.array()));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  private static int checksum(byte[] bytes) {
    var sum = new CRC32C();
    sum.update(bytes, 0, bytes.length - 4);
    return (int) sum.getValue();
  }

  /**
   * @throws ProblemException if the text is not a token of this API
   */
  static PageToken decode(String text) {
    byte[] raw;
    try {
      raw = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw malformed();
    }
    if (raw.length < FIXED) {
      throw malformed();
    }
    var bytes = ByteBuffer.wrap(raw);
    boolean ours = bytes.getInt(raw.length - 4) == checksum(raw) && bytes.get() == FORMAT;
    long revision = bytes.getLong();
    int prefix = bytes.getInt();
    if (!ours || revision < 1 || prefix < 0 || prefix > raw.length - FIXED) {
      throw malformed();
    }
    int at = FIXED - 4;
    return new PageToken(
        revision,
        ByteString.copyFrom(raw, at, prefix),
        ByteString.copyFrom(raw, at + prefix, raw.length - FIXED - prefix));
  }

  private static ProblemException malformed() {
    return Problem.badRequest("continue is not what a listing of this API answered").exception();
  }
}
