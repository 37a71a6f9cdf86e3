package dev.kelvin.store.etcd;

import static dev.kelvin.store.etcd.Bolt.UNIT_BYTES;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the buckets of a bbolt file. It trusts nothing in it: a scan visits each byte at most once,
 * and holds one row at a time. Confined to one thread.
 */
final class BoltReader implements AutoCloseable {
  private static final int MIN_PAGE_BYTES = 1 << 10;
  private static final int MAX_PAGE_BYTES = 64 << 10;
  private static final int MAX_KEY_BYTES = 32 << 10;
  private static final int MAX_VALUE_BYTES = 34 << 20;
  private static final int MAX_DEPTH = 64;
  private static final int MAX_BUCKETS = 100;

  interface Visitor {
    /** Throws an {@link InvalidProtocolBufferException} if the row makes no sense. */
    void row(byte[] key, byte[] value) throws IOException;
  }

  private interface ElementVisitor {
    void element(int flags, byte[] key, ByteBuffer value) throws IOException;
  }

  private final Path path;
  private final Arena arena = Arena.ofConfined();
  private final MemorySegment file;
  private final int pageBytes;
  private final long pages;

  /** By their names in ISO 8859-1, which keeps every byte. */
  private final Map<String, ByteBuffer> buckets = new LinkedHashMap<>();

  BoltReader(Path path) throws IOException {
    this.path = path;
    try (var channel = FileChannel.open(path)) {
      file = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
      var meta = newestMeta(path, file);
      pageBytes = meta.getInt(24);
      pages = meta.getLong(56);
      if (pages < 0 || pages > Math.min(Integer.MAX_VALUE, file.byteSize() / pageBytes)) {
        throw new UnusableFileException(
            path,
            "is incomplete: it ends at byte %d, and should have %d pages of %d bytes"
                .formatted(file.byteSize(), pages, pageBytes));
      }
      new Walk("the list of buckets", this::addBucket).page(meta.getLong(32), 0);
    } catch (IOException | RuntimeException e) {
      arena.close();
      throw e;
    }
  }

  /** bbolt writes its two meta pages in turn, so a crash can leave one of them broken. */
  private static ByteBuffer newestMeta(Path path, MemorySegment file) throws IOException {
    var newest = meta(file, 0);
    for (int at = MIN_PAGE_BYTES; at <= MAX_PAGE_BYTES; at *= 2) {
      var second = meta(file, at);
      if (second != null && second.getInt(24) == at) {
        return newest == null || second.getLong(64) > newest.getLong(64) ? second : newest;
      }
    }
    if (newest == null) {
      throw new UnusableFileException(path, "is damaged: neither page 0 nor page 1 is valid");
    }
    return newest;
  }

  private static @Nullable ByteBuffer meta(MemorySegment file, int at) {
    int checksumAt = UNIT_BYTES + Bolt.META_BYTES;
    if (file.byteSize() < (long) at + checksumAt + Long.BYTES) {
      return null;
    }
    var page = slice(file, at, checksumAt + Long.BYTES);
    boolean valid =
        page.getInt(16) == Bolt.MAGIC
            && page.getInt(20) == Bolt.VERSION
            && page.getInt(24) >= MIN_PAGE_BYTES
            && page.getLong(checksumAt) == Bolt.checksum(page);
    return valid ? page : null;
  }

  private static ByteBuffer slice(MemorySegment file, long at, int bytes) {
    return file.asSlice(at, bytes).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
  }

  private void addBucket(int flags, byte[] name, ByteBuffer value) throws IOException {
    if (flags != Bolt.BUCKET || value.limit() < UNIT_BYTES || buckets.size() == MAX_BUCKETS) {
      throw new InvalidProtocolBufferException("it is no bucket of etcd");
    }
    buckets.put(
        new String(name, StandardCharsets.ISO_8859_1), value.order(ByteOrder.LITTLE_ENDIAN));
  }

  Set<String> buckets() {
    return buckets.keySet();
  }

  /** The size of all pages, also of free ones. */
  long bytes() {
    return pages * pageBytes;
  }

  /** Visits the rows of a bucket in order. A bucket that does not exist has none. */
  void scan(String name, Visitor visitor) throws IOException {
    var bucket = buckets.get(name);
    if (bucket == null) {
      return;
    }
    var walk = new Walk("bucket " + name, (_, key, value) -> visitor.row(key, copy(value)));
    if (bucket.getLong(0) == 0) {
      walk.elements(
          0,
          bucket.slice(UNIT_BYTES, bucket.limit() - UNIT_BYTES).order(ByteOrder.LITTLE_ENDIAN),
          0);
    } else {
      walk.page(bucket.getLong(0), 0);
    }
  }

  private static byte[] copy(ByteBuffer buffer) {
    var bytes = new byte[buffer.limit()];
    buffer.get(0, bytes);
    return bytes;
  }

  @Override
  public void close() {
    arena.close();
  }

  /** One pass over a tree. */
  private final class Walk {
    private final String tree;
    private final ElementVisitor visitor;
    private final BitSet seen = new BitSet();
    private byte[] lastKey = {};

    Walk(String tree, ElementVisitor visitor) {
      this.tree = tree;
      this.visitor = visitor;
    }

    void page(long id, int depth) throws IOException {
      check(id >= 2 && id < pages, id, "the file has no such page");
      var head = slice(file, id * pageBytes, UNIT_BYTES);
      long length = 1 + Integer.toUnsignedLong(head.getInt(12));
      check(head.getLong(0) == id, id, "it has the number of another page");
      check(id + length <= pages && length * pageBytes < Integer.MAX_VALUE, id, "it is too long");
      check(
          depth < MAX_DEPTH && seen.get((int) id, (int) (id + length)).isEmpty(),
          id,
          "it is in the tree twice");
      seen.set((int) id, (int) (id + length));
      elements(id, slice(file, id * pageBytes, (int) (length * pageBytes)), depth);
    }

    /**
     * @param id 0 for a page within the value of its bucket
     */
    void elements(long id, ByteBuffer page, int depth) throws IOException {
      check(page.limit() >= UNIT_BYTES, id, "it is too short");
      short kind = page.getShort(8);
      int end = UNIT_BYTES * (1 + Short.toUnsignedInt(page.getShort(10)));
      check(kind == Bolt.BRANCH || kind == Bolt.LEAF, id, "it is neither a branch nor a leaf");
      check(end <= page.limit(), id, "it has too many rows");
      int free = end;
      for (int at = UNIT_BYTES; at < end; at += UNIT_BYTES) {
        if (kind == Bolt.BRANCH) {
          page(page.getLong(at + 8), depth + 1);
        } else {
          free = row(id, page, at, free);
        }
      }
    }

    /** Visits the row of an element, which must begin behind the one before. Returns its end. */
    private int row(long id, ByteBuffer page, int element, int free) throws IOException {
      long start = element + Integer.toUnsignedLong(page.getInt(element + 4));
      int keyBytes = page.getInt(element + 8);
      int valueBytes = page.getInt(element + 12);
      check(
          start >= free
              && keyBytes >= 0
              && valueBytes >= 0
              && start + keyBytes + valueBytes <= page.limit(),
          id,
          "a row is out of its place");
      check(
          keyBytes <= MAX_KEY_BYTES && valueBytes <= MAX_VALUE_BYTES,
          id,
          "a row has more than 34 MiB, or its key is too long");
      var key = copy(page.slice((int) start, keyBytes));
      check(Arrays.compareUnsigned(lastKey, key) < 0, id, "its rows are out of order");
      lastKey = key;
      try {
        visitor.element(page.getInt(element), key, page.slice((int) start + keyBytes, valueBytes));
      } catch (InvalidProtocolBufferException e) {
        throw damaged(id, "row %d: %s".formatted(element / UNIT_BYTES, e.getMessage()));
      }
      return (int) start + keyBytes + valueBytes;
    }

    private void check(boolean holds, long id, String otherwise) throws IOException {
      if (!holds) {
        throw damaged(id, otherwise);
      }
    }

    private IOException damaged(long id, String reason) {
      return new UnusableFileException(
          path, "is damaged in %s%s: %s".formatted(tree, id == 0 ? "" : ", page " + id, reason));
    }
  }
}
