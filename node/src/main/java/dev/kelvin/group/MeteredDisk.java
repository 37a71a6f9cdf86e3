package dev.kelvin.group;

import dev.kelvin.log.Disk;
import dev.kelvin.meter.Histogram;
import dev.kelvin.task.RepeatedWarning;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jboss.logging.Logger;

/** Measures the writes and syncs of the log. The log itself uses no clock. */
final class MeteredDisk implements Disk {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** As in etcd. */
  private static final long SLOW_FORCE_MILLIS = 1_000;

  private final Disk disk;
  private final RepeatedWarning slow = new RepeatedWarning();

  /** etcd's buckets: 1 ms, doubled up to 8.2 s. */
  private final Histogram forces = Histogram.exponential(0.001, 2, 14);

  /** The same buckets. */
  private final Histogram writes = Histogram.exponential(0.001, 2, 14);

  private final LongAdder writtenBytes = new LongAdder();

  MeteredDisk(Disk disk) {
    this.disk = disk;
  }

  /** In seconds. */
  Histogram forces() {
    return forces;
  }

  /** In seconds. */
  Histogram writes() {
    return writes;
  }

  long writtenBytes() {
    return writtenBytes.sum();
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public File create(String name) throws IOException {
    return new MeteredFile(disk.create(name));
  }

  @Override
  public File open(String name) throws IOException {
    return new MeteredFile(disk.open(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(name);
  }

  @Override
  public void sync() throws IOException {
    disk.sync();
  }

  private final class MeteredFile implements File {
    private final File file;

    private MeteredFile(File file) {
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void allocate(long size) throws IOException {
      file.allocate(size);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      int bytes = source.remaining();
      long begin = System.nanoTime();
      file.write(source, position);
      writes.recordSince(begin);
      writtenBytes.add(bytes);
    }

    @Override
    public void force() throws IOException {
      long begin = System.nanoTime();
      file.force();
      forces.recordSince(begin);
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
      if (millis >= SLOW_FORCE_MILLIS && slow.due()) {
        LOG.warnf("the disk is slow: a sync of the log took %d ms", millis);
      }
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
