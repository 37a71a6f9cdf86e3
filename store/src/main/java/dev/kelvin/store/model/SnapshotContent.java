package dev.kelvin.store.model;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** The bytes of a snapshot file before its SHA-256, from the first to the last. */
@NullMarked
public interface SnapshotContent extends Closeable {
  long bytes();

  /** Returns the next piece. Must not be called after the last one. */
  ByteBuffer next() throws IOException;
}
