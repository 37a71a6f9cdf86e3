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

  /**
   * It does not wait if the file system has lost or gained one of so many parts of the size
   * meanwhile.
   */
  private static final int PARTS = 256;

  /**
   * A measurement.
   *
   * @param fileBytes the files in the directory; 0 if no size makes it necessary to count them
   * @param takenBytes what all files take from the usable space, whoever has written them
   */
  public record Space(
      long totalBytes, long usableBytes, long fileBytes, long fileSystemBytes, long takenBytes) {}

  private record Count(long fileBytes, long storeBytes, long usableOnDiskBytes, long expiryNanos) {}

  private final Path directory;
  private final Path store;
  private final FileStore disk;
  private final DiskSize size;
  private volatile @Nullable Count last;

  /**
   * @param store the folder of the store, in the directory
   */
  public Volume(Path directory, Path store, FileStore disk, DiskSize size) {
    this.store = directory.relativize(store);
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
    long files = count(usable, least / PARTS).fileBytes();
    long left = Math.clamp(limit - files, 0, usable);
    return new Space(Math.min(total, limit), left, files, total, Math.min(taken, limit - left));
  }

  /**
   * Returns what the tables of the store can take: their files and the usable space, at one moment.
   * The files include those that the store has replaced, and that a read or a snapshot still has.
   */
  public long storeLimitBytes() throws IOException {
    long limit = size.limit().getAsLong();
    var count = count(disk.getUsableSpace(), Math.min(limit, disk.getTotalSpace()) / PARTS);
    return count.storeBytes() + Math.min(limit - count.fileBytes(), count.usableOnDiskBytes());
  }

  private Count count(long usableOnDiskBytes, long toleranceBytes) throws IOException {
    var count = last;
    long began = System.nanoTime();
    if (count == null
        || began - count.expiryNanos() >= 0
        || Math.abs(count.usableOnDiskBytes() - usableOnDiskBytes) > toleranceBytes) {
      var root = directory.toRealPath();
      var sum = new FileSum(root.resolve(store));
      Files.walkFileTree(root, sum);
      count =
          new Count(
              sum.bytes,
              sum.storeBytes,
              usableOnDiskBytes,
              began + PAUSES * (System.nanoTime() - began));
      last = count;
    }
    return count;
  }

  /** Counts as {@code du} and the kubelet do: whole blocks, and a file with several names once. */
  private static final class FileSum extends SimpleFileVisitor<Path> {
    private final Set<Object> seen = new HashSet<>();
    private final Path store;
    private long bytes;
    private long storeBytes;

    FileSum(Path store) {
      this.store = store;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      if (seen.add(Objects.requireNonNullElse(attributes.fileKey(), file))) {
        long blockBytes = Math.ceilDiv(attributes.size(), BLOCK_BYTES) * BLOCK_BYTES;
        bytes += blockBytes;
        storeBytes += file.startsWith(store) && file.toString().endsWith(".sst") ? blockBytes : 0;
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
