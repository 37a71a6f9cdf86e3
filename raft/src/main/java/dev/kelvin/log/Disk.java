package dev.kelvin.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A directory of files, with the operations that the log needs. Written data survives a power loss
 * only after {@link File#force}. Created, renamed and deleted names survive it only after {@link
 * #sync}.
 */
public interface Disk {
  /** Returns the names of the files, in no particular order. */
  List<String> list() throws IOException;

  /** Thrown when there is no space for new data. Existing data is unchanged. */
  final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    public NoSpaceException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * Creates a file that must not exist.
   *
   * @throws NoSpaceException when there is no space for it
   */
  File create(String name) throws IOException;

  /** Opens a file that must exist, for reading and writing. */
  File open(String name) throws IOException;

  /** Renames a file. The new name must not exist yet. */
  void rename(String from, String to) throws IOException;

  void delete(String name) throws IOException;

  /** Makes creations, renames and deletions durable. */
  void sync() throws IOException;

  /** An open file. Reads can run in parallel with a write to other bytes. */
  interface File extends AutoCloseable {
    long size() throws IOException;

    /**
     * Reserves space up to {@code size} bytes, filled with zeros, so that later writes need no new
     * blocks.
     *
     * @throws NoSpaceException when there is not enough space; part of it may have been taken
     */
    void allocate(long size) throws IOException;

    /** Reads until {@code target} is full or the file ends; returns how many bytes were read. */
    int read(ByteBuffer target, long position) throws IOException;

    /** Writes all of {@code source}. */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * Makes everything written so far durable. After a failure, the contents of the disk are
     * unknown.
     */
    void force() throws IOException;

    @Override
    void close() throws IOException;
  }
}
