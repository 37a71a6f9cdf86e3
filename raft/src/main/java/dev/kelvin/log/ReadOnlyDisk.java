package dev.kelvin.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The directory of a log that is only inspected. A log that is opened on it shows what the next
 * start of the node would find, but its repairs are not written. Nothing must be appended to such a
 * log.
 */
public final class ReadOnlyDisk implements Disk {
  private final Path directory;

  public ReadOnlyDisk(Path directory) {
    this.directory = directory;
  }

  @Override
  public List<String> list() throws IOException {
    return FileDisk.list(directory);
  }

  @Override
  public Disk.File create(String name) throws IOException {
    throw new IOException("only for reading: " + directory);
  }

  @Override
  public Disk.File open(String name) throws IOException {
    return new ReadOnlyFile(FileChannel.open(directory.resolve(name), StandardOpenOption.READ));
  }

  @Override
  public void rename(String from, String to) {}

  @Override
  public void delete(String name) {}

  @Override
  public void sync() {}

  private record ReadOnlyFile(FileChannel channel) implements Disk.File {
    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void allocate(long size) {
      throw new UnsupportedOperationException("only for reading");
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return FileDisk.read(channel, target, position);
    }

    /** Does nothing. The next start of the node erases a torn tail. */
    @Override
    public void write(ByteBuffer source, long position) {}

    @Override
    public void force() {}

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
