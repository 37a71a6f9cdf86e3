package dev.kelvin.store.etcd;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** The layout of bbolt, etcd's database. Its numbers are little-endian. */
final class Bolt {
  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;
  static final short BRANCH = 1;
  static final short LEAF = 2;
  static final short META = 4;

  /** The flag of a leaf's element whose value is a bucket. */
  static final int BUCKET = 1;

  /** The head of a page, each of its elements, and the head of a bucket. */
  static final int UNIT_BYTES = 16;

  /** The fields of a meta page before their checksum. */
  static final int META_BYTES = 56;

  /** The SHA-256 at the end of a snapshot. */
  static final int DIGEST_BYTES = 32;

  private Bolt() {}

  /** FNV-1a of the fields of a meta page. */
  static long checksum(ByteBuffer page) {
    long hash = 0xcbf29ce484222325L;
    for (int i = UNIT_BYTES; i < UNIT_BYTES + META_BYTES; i++) {
      hash = (hash ^ (page.get(i) & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }

  /** The SHA-256 of the first bytes of a file. */
  static byte[] digest(Path file, long bytes) throws IOException {
    return MoreFiles.asByteSource(file).slice(0, bytes).hash(Hashing.sha256()).asBytes();
  }
}
