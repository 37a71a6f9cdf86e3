package dev.kelvin.space;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The disk space of a data directory: what its file system has, within the {@link DiskSize} that
 * the node was given. An emptyDir, a directory of the machine and a share of NFS all report a file
 * system that is far larger than that, so the node adds up its own files. Thread-safe.
 */
@NullMarked
public final class Volume {
  private static final int BLOCK_BYTES = 4096;

  /** After a count, the next one waits for so many times as long as that one took. */
  private static final int PAUSES = 200;

  /** It does not wait if the file system has lost one of so many parts of the size meanwhile. */
  private static final int PARTS = 256;

  /**
   * A measurement.
   *
   * @param fileBytes the files in the directory; 0 if no size makes it necessary to count them
   * @param takenBytes what all files take from the usable space, whoever has written them
   */
  public record Space(
      long totalBytes, long usableBytes, long fileBytes, long fileSystemBytes, long takenBytes) {}

  private record Count(long fileBytes, long usableOnDiskBytes, long expiryNanos) {}

  private final Path directory;
  private final FileStore disk;
  private final DiskSize size;
  private volatile @Nullable Count last;

  public Volume(Path directory, FileStore disk, DiskSize size) {
    this.directory = directory;
    this.disk = disk;
    this.size = size;
  }

  public long usableBytes() throws IOException {
    return measure().usableBytes();
  }

  public Space measure() throws IOException {
    long total = disk.getTotalSpace();
    long usable = disk.getUsableSpace();
    long limit = size.limit().getAsLong();
    long least = Math.min(limit, size.plannedBytes());
    long taken = total - disk.getUnallocatedSpace();
    if (least >= total) {
      return new Space(total, usable, 0, total, taken);
    }
    long files = fileBytes(usable, least / PARTS);
    long left = Math.clamp(limit - files, 0, usable);
    return new Space(Math.min(total, limit), left, files, total, Math.min(taken, limit - left));
  }

  private long fileBytes(long usableOnDiskBytes, long toleranceBytes) throws IOException {
    var count = last;
    long began = System.nanoTime();
    if (count == null
        || began - count.expiryNanos() >= 0
        || count.usableOnDiskBytes() - usableOnDiskBytes > toleranceBytes) {
      var sum = new FileSum();
      Files.walkFileTree(directory.toRealPath(), sum);
      count = new Count(sum.bytes, usableOnDiskBytes, began + PAUSES * (System.nanoTime() - began));
      last = count;
    }
    return count.fileBytes();
  }

  /** Counts as {@code du} and the kubelet do: whole blocks, and a file with several names once. */
  private static final class FileSum extends SimpleFileVisitor<Path> {
    private final Set<Object> seen = new HashSet<>();
    private long bytes;

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      if (seen.add(Objects.requireNonNullElse(attributes.fileKey(), file))) {
        bytes += Math.ceilDiv(attributes.size(), BLOCK_BYTES) * BLOCK_BYTES;
      }
      return FileVisitResult.CONTINUE;
    }

    /** Files come and go during the count, and {@code lost+found} cannot be read. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException e) {
      bytes += BLOCK_BYTES;
      return FileVisitResult.CONTINUE;
    }
  }
}
