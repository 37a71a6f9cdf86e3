package dev.kelvin.store.rocks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.Env;

/**
 * Keeps databases in numbered directories, next to a file that names the live one. This file is
 * replaced by rename, so after a crash it names either the old database or the new one. All
 * databases that it does not name are deleted at the next start.
 */
public final class FileStoreDirectory implements StoreDirectory {
  private static final String POINTER = "live";

  /**
   * Name of an empty file in a database. The file says that the Raft log has followed this
   * database. A snapshot does not contain it, and the first release ignores it.
   */
  private static final String FOLLOWED = "followed";

  /**
   * Name of a file that says to which data directory the store belongs. The package {@code datadir}
   * writes and reads it.
   */
  private static final String OWNER = "owner";

  private final Path directory;
  private final List<String> leftovers = new ArrayList<>();
  private long last;
  private String live;

  private FileStoreDirectory(Path directory) {
    this.directory = directory;
  }

  /**
   * Opens a directory and deletes what a crash left there. Creates the directory if it does not
   * exist.
   */
  public static FileStoreDirectory open(Path directory) {
    var opened = new FileStoreDirectory(directory);
    try {
      Files.createDirectories(directory);
      sync(directory.toAbsolutePath().getParent());
      opened.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return opened;
  }

  /**
   * The live database of a directory that no process uses; empty if there is none yet. Changes
   * nothing.
   *
   * @throws IllegalStateException if it is unclear which database is the live one
   */
  public static Optional<Path> liveDatabase(Path directory) {
    try {
      return Optional.ofNullable(new FileStoreDirectory(directory).liveName())
          .map(directory::resolve);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Like {@link #awaitsLog()}, for a directory that no process uses. Changes nothing. */
  public static boolean awaitsLog(Path directory) {
    return liveDatabase(directory).map(live -> !isFollowed(live)).orElse(true);
  }

  private static boolean isFollowed(Path database) {
    return Files.exists(database.resolve(FOLLOWED));
  }

  @Override
  public boolean awaitsLog() {
    return !isFollowed(Path.of(live()));
  }

  @Override
  public void logFollows() {
    try {
      Files.write(Path.of(live()).resolve(FOLLOWED), new byte[0]);
    } catch (IOException e) {
      // The disk may be full. Without the file, awaitsLog() still returns true, as before this
      // call.
    }
  }

  private String liveName() throws IOException {
    var pointer = directory.resolve(POINTER);
    String name =
        Files.exists(pointer)
            ? Files.readString(pointer, StandardCharsets.ISO_8859_1).strip()
            : null;
    refuseUnknown(pointer, name);
    return name;
  }

  private void start() throws IOException {
    var name = liveName();
    try (var children = Files.newDirectoryStream(directory)) {
      for (var child : children) {
        var found = child.getFileName().toString();
        if (found.equals(name)) {
          last = Math.max(last, Long.parseLong(found));
        } else if (!found.equals(POINTER) && !found.equals(OWNER)) {
          delete(child);
          leftovers.add(found);
        }
      }
    }
    if (name == null) {
      // The database's directory must exist before adopt(), which syncs its entry in the parent.
      // RocksDB syncs only the files inside.
      adopt(Files.createDirectory(Path.of(fresh())).toString());
      logFollows();
    } else {
      live = directory.resolve(name).toString();
    }
  }

  /**
   * Names of what was deleted at the start: checkpoints and snapshots whose sending, receiving or
   * installation was interrupted, and databases that a snapshot had replaced.
   */
  public List<String> leftovers() {
    return List.copyOf(leftovers);
  }

  /**
   * Checks that the file that names the live database is there and valid. {@link #start} deletes
   * all databases that it does not name, so a wrong name would destroy data.
   */
  private void refuseUnknown(Path pointer, String name) throws IOException {
    if (name == null) {
      try (var children = Files.newDirectoryStream(directory, Files::isDirectory)) {
        for (var child : children) {
          // A first start that was interrupted leaves an empty directory.
          if (Files.exists(child.resolve("CURRENT"))) {
            throw new IllegalStateException(
                "file %s, which names the live database, is missing, but there is %s; put the file back, with the name of that directory in it"
                    .formatted(pointer, child));
          }
        }
      }
    } else if (!name.matches("[0-9]{1,18}") || !Files.isDirectory(directory.resolve(name))) {
      throw new IllegalStateException(
          "file %s names \"%s\", and there is no such database; put the file or the database back"
              .formatted(pointer, name));
    } else {
      refuseWithoutCurrent(directory.resolve(name));
    }
  }

  /** RocksDB would take such a database for a new one, and delete its files. */
  private static void refuseWithoutCurrent(Path database) throws IOException {
    var current = database.resolve("CURRENT");
    if (Files.exists(current)) {
      return;
    }
    try (var data = Files.newDirectoryStream(database, "*.{sst,log}")) {
      if (data.iterator().hasNext()) {
        throw new IllegalStateException(
            "file %s is missing; put it back, with a line that names the newest file MANIFEST-* beside it"
                .formatted(current));
      }
    }
  }

  @Override
  public Env env() {
    return Env.getDefault();
  }

  @Override
  public synchronized String live() {
    return live;
  }

  @Override
  public synchronized String fresh() {
    last++;
    return directory.resolve(Long.toString(last)).toString();
  }

  @Override
  public synchronized void adopt(String path) {
    var name = Path.of(path).getFileName().toString();
    var next = directory.resolve(POINTER + ".new");
    try {
      try (var file =
          FileChannel.open(
              next,
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE,
              StandardOpenOption.TRUNCATE_EXISTING)) {
        var bytes = ByteBuffer.wrap(name.getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
          file.write(bytes);
        }
        file.force(true);
      }
      // The entry of the new database's directory must be durable before the pointer names it.
      sync(directory);
      Files.move(
          next,
          directory.resolve(POINTER),
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try {
      sync(directory);
    } catch (IOException e) {
      throw new IllegalStateException("cannot tell which database is live after a power loss", e);
    }
    live = path;
  }

  private static void sync(Path directory) throws IOException {
    if (directory != null) {
      try (var entries = FileChannel.open(directory, StandardOpenOption.READ)) {
        entries.force(true);
      }
    }
  }

  @Override
  public void discard(String path) {
    var discarded = Path.of(path);
    if (!directory.equals(discarded.getParent())) {
      throw new IllegalArgumentException(path + " is not in " + directory);
    }
    try {
      delete(discarded);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path path) throws IOException {
    if (!Files.exists(path)) {
      return;
    }
    Files.walkFileTree(
        path,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, IOException e)
              throws IOException {
            if (e != null) {
              throw e;
            }
            Files.delete(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
