package dev.kelvin.store.etcd;

import static dev.kelvin.store.etcd.Bolt.UNIT_BYTES;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes a bbolt file from sorted rows, with one page of each level in memory. */
final class BoltWriter {
  private static final int PAGE_BYTES = 4 << 10;

  /** Makes bbolt find the free pages itself. */
  private static final long NO_FREELIST = -1;

  /** A row of a leaf, or the first key of a branch's child. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Element(byte[] key, int valueBytes, Value value, long child) {
    int bytes() {
      return UNIT_BYTES + key.length + valueBytes;
    }
  }

  private interface Value {
    void writeTo(CodedOutputStream out) throws IOException;
  }

  private final @Nullable Queue<ByteBuffer> output;
  private final SortedMap<String, Tree> buckets = new TreeMap<>();
  private long pages = 2;

  /**
   * Writes the pages after the two meta pages, in order. Without an output, it only counts them.
   */
  BoltWriter(@Nullable Queue<ByteBuffer> output) {
    this.output = output;
  }

  long bytes() {
    return pages * PAGE_BYTES;
  }

  /** Returns a bucket, which is created if necessary. */
  Tree bucket(String name) {
    return buckets.computeIfAbsent(name, _ -> new Tree(Bolt.LEAF, 0));
  }

  /** Writes the last pages, and returns the meta pages. */
  List<ByteBuffer> finish() throws IOException {
    var list = new Tree(Bolt.LEAF, Bolt.BUCKET);
    for (var bucket : buckets.entrySet()) {
      list.put(bucket.getKey(), buffer(UNIT_BYTES).putLong(bucket.getValue().finish()).array());
    }
    long root = list.finish();
    var metas = new ArrayList<ByteBuffer>();
    for (int id = 0; id < 2; id++) {
      var meta =
          page(id, Bolt.META, 0, 1)
              .putInt(Bolt.MAGIC)
              .putInt(Bolt.VERSION)
              .putInt(PAGE_BYTES)
              .putInt(0);
      meta.putLong(root).putLong(0).putLong(NO_FREELIST).putLong(pages).putLong(id);
      metas.add(meta.putLong(Bolt.checksum(meta)).clear());
    }
    return metas;
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static ByteBuffer page(long id, short kind, int elements, int length) {
    return buffer(length * PAGE_BYTES)
        .putLong(id)
        .putShort(kind)
        .putShort((short) elements)
        .putInt(length - 1);
  }

  /** The last page of one level of a tree, and the levels above it. */
  final class Tree {
    private final short kind;
    private final int flags;
    private final List<Element> elements = new ArrayList<>();
    private int pendingBytes = UNIT_BYTES;
    private @Nullable Tree above;

    private Tree(short kind, int flags) {
      this.kind = kind;
      this.flags = flags;
    }

    /** Adds a row behind all others. */
    void put(byte[] key, byte[] value) throws IOException {
      add(new Element(key, value.length, out -> out.writeRawBytes(value), 0));
    }

    void put(byte[] key, MessageLite value) throws IOException {
      add(new Element(key, value.getSerializedSize(), value::writeTo, 0));
    }

    void put(String key, byte[] value) throws IOException {
      put(key.getBytes(StandardCharsets.UTF_8), value);
    }

    private void add(Element element) throws IOException {
      // bbolt panics at a branch with one child, so the next page must begin with two.
      int carried = kind == Bolt.BRANCH ? 1 : 0;
      if (pendingBytes + element.bytes() > PAGE_BYTES && elements.size() >= 1 + 2 * carried) {
        if (above == null) {
          above = new Tree(Bolt.BRANCH, 0);
        }
        above.add(flush(elements.subList(0, elements.size() - carried)));
      }
      elements.add(element);
      pendingBytes += element.bytes();
    }

    /** Returns the page of the root. */
    private long finish() throws IOException {
      var last = flush(elements);
      if (above == null) {
        return last.child;
      }
      above.add(last);
      return above.finish();
    }

    /** Writes elements as a page, removes them, and returns what refers to the page. */
    private Element flush(List<Element> written) throws IOException {
      int bytes = written.stream().mapToInt(Element::bytes).sum();
      int length = Math.ceilDiv(UNIT_BYTES + bytes, PAGE_BYTES);
      if (output != null) {
        output.add(fill(page(pages, kind, written.size(), length), written));
      }
      var reference =
          new Element(written.isEmpty() ? new byte[0] : written.getFirst().key, 0, _ -> {}, pages);
      pages += length;
      pendingBytes -= bytes;
      written.clear();
      return reference;
    }

    private ByteBuffer fill(ByteBuffer page, List<Element> written) throws IOException {
      int at = UNIT_BYTES * (1 + written.size());
      var out = CodedOutputStream.newInstance(page.slice(at, page.limit() - at));
      for (var element : written) {
        int offset = at + out.getTotalBytesWritten() - page.position();
        if (kind == Bolt.LEAF) {
          page.putInt(flags).putInt(offset).putInt(element.key.length).putInt(element.valueBytes);
        } else {
          page.putInt(offset).putInt(element.key.length).putLong(element.child);
        }
        out.writeRawBytes(element.key);
        element.value.writeTo(out);
      }
      return page.clear();
    }
  }
}
