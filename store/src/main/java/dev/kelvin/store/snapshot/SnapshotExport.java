package dev.kelvin.store.snapshot;

import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.store.model.SnapshotContent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A copy of the store at one moment, read as the bytes of a snapshot file (docs/snapshots.md) from
 * the first to the last. The copy is a checkpoint on the store's disk. It is deleted by {@link
 * #close}, or when the store is closed. Used by one thread at a time.
 */
public final class SnapshotExport implements AutoCloseable {
  /** Kelvin reads both. Its own is faster to write and to restore. */
  public enum Format {
    NATIVE,
    /** The same bytes, and a digest in the {@link #status}. */
    NATIVE_WITH_DIGEST,
    ETCD
  }

  private static final int CHUNK_BYTES = 256 << 10;

  private final SnapshotHeader header;
  private final HistoryStatus status;
  private final SnapshotContent content;
  private final Consumer<SnapshotExport> discard;
  private final MessageDigest digest = sha256();
  private final AtomicBoolean closed = new AtomicBoolean();
  private ByteBuffer piece = ByteBuffer.allocate(0);
  private long remaining;

  /**
   * @param discard deletes the copy
   */
  SnapshotExport(
      SnapshotHeader header,
      HistoryStatus status,
      SnapshotContent content,
      Consumer<SnapshotExport> discard) {
    this.header = header;
    this.status = status;
    this.content = content;
    this.discard = discard;
    remaining = content.bytes();
  }

  /** The position of the copy, without a time. */
  public HistoryStatus status() {
    return status;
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
    return content.bytes();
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
      if (!piece.hasRemaining()) {
        piece = content.next();
      }
      int length = Math.min(piece.remaining(), chunk.length - filled);
      piece.get(chunk, filled, length);
      filled += length;
    }
    digest.update(chunk);
    remaining -= chunk.length;
    return chunk;
  }

  /** Writes the whole file. */
  public void writeTo(OutputStream out) throws IOException {
    while (remaining > 0) {
      out.write(next(CHUNK_BYTES));
    }
    out.write(digest());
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
      discard.accept(this);
    }
  }

  /** Deletes the copy. */
  @Override
  public void close() throws IOException {
    try {
      content.close();
    } finally {
      abandon();
    }
  }
}
