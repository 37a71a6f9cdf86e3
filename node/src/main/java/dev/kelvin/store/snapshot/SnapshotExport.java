package dev.kelvin.store.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A copy of the store at one moment, read as the bytes of a snapshot file (docs/snapshots.md) from
 * the first to the last. The copy is a checkpoint on the store's disk. It is deleted by {@link
 * #close}, or when the store is closed. Used by one thread at a time.
 */
public final class SnapshotExport implements AutoCloseable {
  private final SnapshotHeader header;
  private final Path directory;
  private final FileCheck check;
  private final Consumer<SnapshotExport> closing;
  private final Runnable discard;
  private final MessageDigest digest = sha256();
  private final List<Integer> crcs = new ArrayList<>();
  private final CRC32C crc = new CRC32C();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final int padding;
  private final long size;
  private ByteBuffer small;
  private InputStream file;
  private long left;
  private int next;
  private long remaining;

  /**
   * @param directory contains the files that the header names; they no longer change
   * @param closing called before the copy is deleted
   * @param discard deletes the files
   */
  SnapshotExport(
      SnapshotHeader header,
      Path directory,
      FileCheck check,
      Consumer<SnapshotExport> closing,
      Runnable discard) {
    this.header = header;
    this.directory = directory;
    this.check = check;
    this.closing = closing;
    this.discard = discard;
    var start = header.encode();
    small = ByteBuffer.wrap(start);
    crcs.add(small.getInt(start.length - SnapshotHeader.CRC));
    padding = header.paddingBytes(start.length);
    size = header.bodyBytes(start.length);
    remaining = size;
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  public SnapshotHeader header() {
    return header;
  }

  /** Returns the size of the snapshot file in bytes, without the digest at its end. */
  public long size() {
    return size;
  }

  /** Returns the number of bytes that {@link #next} has not returned yet. */
  public long remaining() {
    return remaining;
  }

  /**
   * Returns the next bytes.
   *
   * @param most length of the result, unless fewer bytes are left
   * @return null after the last bytes
   * @throws IOException when the copy cannot be read or was closed
   * @throws dev.kelvin.store.rocks.StoreException when a file fails its {@link FileCheck}
   */
  public byte[] next(int most) throws IOException {
    if (remaining == 0) {
      return null;
    }
    var chunk = new byte[(int) Math.min(most, remaining)];
    int filled = 0;
    while (filled < chunk.length) {
      if (closed.get()) {
        throw new IOException("the snapshot was closed");
      }
      if (small.hasRemaining()) {
        int length = Math.min(small.remaining(), chunk.length - filled);
        small.get(chunk, filled, length);
        filled += length;
      } else if (left > 0) {
        int length = file.read(chunk, filled, (int) Math.min(left, chunk.length - filled));
        if (length < 0) {
          throw new IOException("a file of the snapshot has become shorter");
        }
        crc.update(chunk, filled, length);
        left -= length;
        filled += length;
      } else {
        advance();
      }
    }
    digest.update(chunk);
    remaining -= chunk.length;
    return chunk;
  }

  private void advance() throws IOException {
    if (file != null) {
      file.close();
      file = null;
      crcs.add((int) crc.getValue());
      small = ByteBuffer.allocate(SnapshotHeader.CRC).putInt((int) crc.getValue()).flip();
    } else if (next < header.files().size()) {
      var entry = header.files().get(next++);
      var path = directory.resolve(entry.name());
      check.verify(path);
      file = Files.newInputStream(path);
      left = entry.size();
      crc.reset();
    } else {
      small =
          ByteBuffer.allocate(SnapshotHeader.END_MAGIC.length + SnapshotHeader.CRC + padding)
              .put(SnapshotHeader.END_MAGIC)
              .putInt(SnapshotHeader.wholeCrc(crcs))
              .rewind();
    }
  }

  /** Returns the SHA-256 of everything that {@link #next} returned. It is the end of the file. */
  public byte[] digest() {
    if (remaining != 0) {
      throw new IllegalStateException(remaining + " bytes are left");
    }
    return digest.digest();
  }

  /** Deletes the copy. A thread that reads it gets an error. Thread-safe. */
  void abandon() {
    if (closed.compareAndSet(false, true)) {
      closing.accept(this);
      discard.run();
    }
  }

  /** Deletes the copy. */
  @Override
  public void close() throws IOException {
    abandon();
    if (file != null) {
      file.close();
      file = null;
    }
  }
}
