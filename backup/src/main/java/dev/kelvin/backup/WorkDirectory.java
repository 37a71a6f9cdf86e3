package dev.kelvin.backup;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** The temporary files of this process. They are not encrypted, so only the owner can read them. */
@NullMarked
public final class WorkDirectory implements AutoCloseable {
  private static final String PREFIX = "kelvin-backup-";
  private static final String LOCK = "kelvin-backup.lock";

  private final Path directory;
  private final FileChannel lock;

  /** A file or a directory that is deleted when it is closed. */
  public record Temporary(Path path) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      delete(path);
    }
  }

  /** Also deletes what killed processes have left in the same parent. */
  public WorkDirectory(Path parent) throws IOException {
    directory = Files.createTempDirectory(parent, PREFIX);
    try (var others = Files.newDirectoryStream(parent, PREFIX + "*")) {
      others.forEach(this::deleteIfAbandoned);
    }
    // The file gets its name only when it is locked, or others could take it for abandoned.
    var unnamed = file().path();
    lock = FileChannel.open(unnamed, StandardOpenOption.WRITE);
    lock.lock();
    Files.move(unnamed, directory.resolve(LOCK));
  }

  private void deleteIfAbandoned(Path other) {
    try {
      if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(directory))) {
        try (var channel = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
          if (channel.tryLock() != null) {
            delete(other);
          }
        }
      }
    } catch (IOException | OverlappingFileLockException e) {
      // It is in use, or it is no work directory.
    }
  }

  public Temporary file() throws IOException {
    return new Temporary(Files.createTempFile(directory, "", ""));
  }

  public Temporary directory() throws IOException {
    return new Temporary(Files.createTempDirectory(directory, ""));
  }

  private static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  @Override
  public synchronized void close() {
    try (lock) {
      // Under another name, threads that still run can add no files.
      delete(Files.move(directory, Path.of(directory + ".closed")));
    } catch (IOException e) {
      // It was closed before, or the next process deletes the rest.
    }
  }
}
