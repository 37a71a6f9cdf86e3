package dev.kelvin.datadir;

import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.error.FileErrors;
import dev.kelvin.space.DiskSize;
import dev.kelvin.space.Volume;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * The data directory of a node. It contains {@code LOCK} (locked while a process uses the
 * directory), {@code identity}, {@code raft/} (the log), {@code store/}, and data that was set
 * aside.
 *
 * <p>The identity is written last. Until it names a member, the contents of {@code raft/} and
 * {@code store/} do not count.
 */
public final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  static final String IDENTITY = "identity";
  private static final String DAMAGED_DATA = "set-aside-damaged-%016x-";

  private final Path path;
  private final LogLink log;

  /** Holds the lock; null if there is none. */
  private final FileChannel lockFile;

  private DataDirectory(Path path, FileChannel lockFile, Optional<Path> walDirectory) {
    this.path = path;
    this.lockFile = lockFile;
    log = new LogLink(raft(), walDirectory);
  }

  /** As {@link #open(Path, Optional)}, for a log within the directory. */
  public static DataDirectory open(Path path) {
    return open(path, Optional.empty());
  }

  /**
   * Locks the directory. Creates it first if necessary.
   *
   * @param walDirectory as in {@link LogLink}
   * @throws StartException if another process uses the directory, if it belongs to etcd, or if it
   *     cannot be used
   */
  public static DataDirectory open(Path path, Optional<Path> walDirectory) {
    refuseEtcd(path);
    try {
      create(path);
      var lockFile =
          lock(path)
              .orElseThrow(
                  () ->
                      new StartException(
                          "data directory %s is in use by another process; stop that one, or give this node a directory of its own with --data-dir"
                              .formatted(path)));
      var directory = new DataDirectory(path, lockFile, walDirectory);
      // A directory that was there may have other uses, so only the node's own parts are closed.
      try (var parts = Files.newDirectoryStream(path, "{raft,store,set-aside-*}")) {
        directory.log.open();
        parts.forEach(PrivateFiles::restrict);
      } catch (IOException | RuntimeException e) {
        directory.close();
        throw e;
      }
      return directory;
    } catch (IOException e) {
      throw new StartException(
          "cannot use data directory %s: %s; let this node write there, or give it another directory with --data-dir"
              .formatted(path, FileErrors.reason(path, e)),
          e);
    }
  }

  /** Returns the file that holds a directory's lock until it is closed; empty if that is taken. */
  static Optional<FileChannel> lock(Path directory) throws IOException {
    return locked(
        FileChannel.open(
            directory.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE),
        false);
  }

  private static Optional<FileChannel> locked(FileChannel file, boolean shared) throws IOException {
    try {
      if (file.tryLock(0, Long.MAX_VALUE, shared) != null) {
        return Optional.of(file);
      }
    } catch (OverlappingFileLockException e) {
      // This process has it.
    }
    file.close();
    return Optional.empty();
  }

  static void create(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      Files.createDirectories(path);
      PrivateFiles.restrict(path);
    }
  }

  /**
   * Refuses the directory of an etcd member, unless {@link EtcdDirectory} has accepted it. To found
   * a cluster there would look like a start without any data, and etcd would find files that it
   * does not know.
   *
   * @throws StartException if the directory is that of an etcd member
   */
  static void refuseEtcd(Path path) {
    if (Files.exists(path.resolve("member").resolve("snap"))
        && Files.notExists(path.resolve(IDENTITY))
        && Files.notExists(path.resolve(EtcdDirectory.IMPORTED))) {
      throw new StartException(
          "data directory %s holds an etcd member; kelvin etcd imports it if member/snap/db is there and can be read. Otherwise give this node another directory with --data-dir"
              .formatted(path));
    }
  }

  /**
   * Opens an existing directory to inspect it. Changes nothing.
   *
   * @throws StartException if there is no such directory, or if another process uses it
   */
  static DataDirectory inspect(Path path) {
    if (!Files.isDirectory(path)) {
      throw new StartException("there is no data directory " + path);
    }
    var file = path.resolve("LOCK");
    if (!Files.exists(file)) {
      return new DataDirectory(path, null, Optional.empty());
    }
    try {
      var lockFile =
          locked(FileChannel.open(file, StandardOpenOption.READ), true)
              .orElseThrow(
                  () ->
                      new StartException(
                          "data directory %s is in use by another process; stop that one first"
                              .formatted(path)));
      return new DataDirectory(path, lockFile, Optional.empty());
    } catch (IOException e) {
      throw StartException.cannot("look at data directory", path, e);
    }
  }

  /**
   * Whether a directory, which may not exist, holds the data of a member, even of a removed one.
   *
   * @throws StartException as {@link #storedIdentity}
   */
  public static boolean holdsMember(Path path) {
    return new DataDirectory(path, null, Optional.empty())
        .storedIdentity()
        .filter(Identity::isMember)
        .isPresent();
  }

  Path identityFile() {
    return path.resolve(IDENTITY);
  }

  public Path raft() {
    return path.resolve("raft");
  }

  /** How long ago the log was last written; 0 if there is none. */
  public long logAgeMillis() {
    long nowMillis = System.currentTimeMillis();
    return nowMillis
        - Stream.ofNullable(raft().toFile().listFiles())
            .flatMap(Stream::of)
            .filter(file -> !file.getName().equals(WitnessFile.NAME))
            .mapToLong(File::lastModified)
            .max()
            .orElse(nowMillis);
  }

  public Path store() {
    return path.resolve("store");
  }

  /** The file system that contains the directory. */
  public FileStore disk() {
    try {
      return Files.getFileStore(path);
    } catch (IOException e) {
      throw StartException.cannot("find the file system of", path, e);
    }
  }

  /** The space of the directory, within the size that the node was given. */
  public Volume volume(DiskSize size) {
    return new Volume(path, store(), disk(), size);
  }

  public Path path() {
    return path;
  }

  /** Reads the identity. If there is none, creates the identity of a waiting node. */
  public Identity identity() {
    var stored = storedIdentity();
    if (stored.isPresent()) {
      return stored.get();
    }
    var fresh = Identity.fresh(Ids.random());
    syncName(path);
    save(fresh);
    return fresh;
  }

  /**
   * Reads the identity; empty if the disk is empty.
   *
   * @throws StartException if the identity cannot be read, or if it is missing although there is
   *     data
   */
  Optional<Identity> storedIdentity() {
    try {
      return Optional.of(Identity.parse(Files.readString(path.resolve(IDENTITY))));
    } catch (NoSuchFileException e) {
      refuseEtcd(path);
      if (Files.exists(raft()) || Files.exists(store())) {
        throw new StartException(
            "%s holds data but no file '%s', which says whose they are; put the file back, or move the directory away and let this node join as a new member"
                .formatted(path, IDENTITY),
            e);
      }
      return Optional.empty();
    } catch (AccessDeniedException e) {
      throw StartException.cannot("read", path.resolve(IDENTITY), e);
    } catch (IOException | IllegalArgumentException e) {
      throw new StartException(
          "cannot read %s: %s; without it nobody knows whose the data are: put the file back, or move the directory away and let this node join as a new member"
              .formatted(path.resolve(IDENTITY), e.getMessage()),
          e);
    }
  }

  /** Replaces the identity atomically and durably. */
  public void save(Identity identity) {
    try {
      var next = path.resolve(IDENTITY + ".next");
      try (var channel =
          FileChannel.open(
              next,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE)) {
        var bytes = ByteBuffer.wrap(identity.toText().getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
        channel.force(true);
      }
      Files.move(next, path.resolve(IDENTITY), StandardCopyOption.ATOMIC_MOVE);
      sync(path);
    } catch (IOException e) {
      throw StartException.cannot("write the identity into", path, e);
    }
  }

  /**
   * Syncs the parent directories that Kelvin may have created, so that the path to this directory
   * is durable.
   */
  static void syncName(Path path) {
    try {
      for (var above = path.toAbsolutePath().getParent();
          above != null
              && Files.isReadable(above)
              && Files.isWritable(above)
              && Files.getFileStore(above).equals(Files.getFileStore(path));
          above = above.getParent()) {
        sync(above);
      }
    } catch (IOException e) {
      throw StartException.cannot("sync the directories above", path, e);
    }
  }

  static void sync(Path directory) throws IOException {
    try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /**
   * Deletes what an interrupted founding or join has left. Creates the directories for the data of
   * this incarnation.
   */
  public void clear(long incarnation) {
    clear();
    try {
      log.create(incarnation);
      Files.createDirectories(store());
      PrivateFiles.restrict(raft());
      PrivateFiles.restrict(store());
      DataCheck.own(raft(), incarnation);
      DataCheck.own(store(), incarnation);
    } catch (IOException e) {
      throw StartException.cannot("write into", path, e);
    }
  }

  /** Deletes what an interrupted founding or join has left. */
  void clear() {
    DamageMark.clear(this);
    delete(raft(), store());
  }

  private void delete(Path... directories) {
    try {
      for (var directory : directories) {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
          try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
              var log = LogLink.folder(file);
              Files.delete(file);
              log.ifPresent(this::delete);
            }
          }
        }
      }
    } catch (IOException e) {
      throw StartException.cannot("clear", path, e);
    }
  }

  /**
   * Moves the identity and the data of a removed member to a subdirectory, so that this directory
   * counts as empty. The identity is moved last. After a crash in between, the node still has its
   * removed identity, and nothing needs the data.
   *
   * @return the subdirectory
   */
  public Path setAside(Identity identity) {
    return moveTo(path.resolve("set-aside-%016x".formatted(identity.memberId())));
  }

  /**
   * As {@link #setAside}, for damaged data. It stays until the node is in the same cluster again.
   */
  public Path setDamagedAside(Identity identity) {
    return moveTo(
        path.resolve(
            DAMAGED_DATA.formatted(identity.clusterId()) + "%016x".formatted(identity.memberId())));
  }

  /**
   * Deletes the damaged data of earlier members of a cluster that has admitted this node.
   *
   * @param wanted decides by the size of the data in bytes
   */
  public void deleteDamaged(long clusterId, LongPredicate wanted) {
    try (var kept = Files.newDirectoryStream(path, DAMAGED_DATA.formatted(clusterId) + "*")) {
      for (var aside : kept) {
        try (var files = Files.walk(aside)) {
          if (wanted.test(files.mapToLong(file -> file.toFile().length()).sum())) {
            delete(aside);
            LOG.infof("deleted the damaged data in %s", aside);
          }
        }
      }
    } catch (IOException e) {
      throw StartException.cannot("read", path, e);
    }
  }

  private Path moveTo(Path aside) {
    try {
      Files.createDirectories(aside);
      for (var part : new Path[] {raft(), store(), path.resolve(IDENTITY)}) {
        if (Files.exists(part)) {
          Files.move(part, aside.resolve(part.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        // Otherwise the identity could be gone after a power loss, and the data still here.
        sync(aside);
        sync(path);
      }
      return aside;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    if (lockFile == null) {
      return;
    }
    try {
      log.close();
      lockFile.close();
    } catch (IOException e) {
      throw StartException.cannot("unlock", path, e);
    }
  }
}
