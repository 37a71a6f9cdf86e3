package dev.kelvin.datadir;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the log in {@code --wal-dir}. There it has a folder that is named after the incarnation, so
 * a new member never meets the log of an old one. In the data directory, {@code raft} links to it.
 */
@NullMarked
final class LogLink {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final String FOLDER = "kelvin-log-";

  /** The file in the folder that says where its link is. */
  private static final String USER = "link";

  private final Path link;
  private final Optional<Path> walDirectory;

  /** Containers can have two copies of a data directory at the same path. */
  private @Nullable FileChannel lock;

  LogLink(Path link, Optional<Path> walDirectory) {
    this.link = link;
    this.walDirectory = walDirectory;
  }

  /** Returns the folder that a path links to; empty if this class has not made such a link. */
  static Optional<Path> folder(Path path) throws IOException {
    return Files.isSymbolicLink(path)
        ? Optional.of(Files.readSymbolicLink(path))
            .filter(target -> String.valueOf(target.getFileName()).startsWith(FOLDER))
        : Optional.empty();
  }

  /**
   * Locks an existing log. The option decides where that is, and not the link.
   *
   * @throws StartException if the log is not there, or in use
   */
  void open() throws IOException {
    var linked = folder(link);
    if (linked.isEmpty()) {
      if (isWanted() && Files.exists(link)) {
        LOG.warnf(
            "--wal-dir has no effect on this member: its log stays in %s. It counts when the member is replaced",
            link);
      }
      return;
    }
    var old = linked.get();
    var folder =
        walDirectory
            .orElseThrow(
                () ->
                    new StartException(
                        "the log of this member is in %s: start it with --wal-dir %s"
                            .formatted(old, old.getParent())))
            .resolve(old.getFileName());
    if (!Files.isDirectory(folder)) {
      throw new StartException(
          "%s is missing, and the log of this member was in %s: mount that disk, or correct --wal-dir. If the log is lost and the cluster has a quorum, %s. Without a quorum, restore a snapshot or a backup"
              .formatted(folder, old, DataCheck.REMEDY));
    }
    lock(folder);
    refuseCopy(folder);
    if (!folder.equals(old)) {
      linkTo(folder);
    }
  }

  /** Creates the empty folder for the log of a new member. */
  void create(long incarnation) throws IOException {
    if (!isWanted()) {
      Files.createDirectories(link);
      return;
    }
    var folder = walDirectory.orElseThrow().resolve(FOLDER + "%016x".formatted(incarnation));
    try {
      if (Files.exists(folder)) {
        MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
      }
      DataDirectory.create(folder);
      DataDirectory.syncName(folder);
      lock(folder);
      Files.writeString(folder.resolve(USER), link.toString());
    } catch (IOException e) {
      throw StartException.cannot("write into --wal-dir", walDirectory.orElseThrow(), e);
    }
    linkTo(folder);
  }

  /**
   * Gives the folder of a log that was set aside another name, because the next log of the same
   * incarnation needs its name. Does nothing for a log without a link. It can be repeated.
   */
  static void rename(Path link, long incarnation) throws IOException {
    var folder = folder(link).orElse(null);
    if (folder == null) {
      return;
    }
    var usual = folder.resolveSibling(FOLDER + "%016x".formatted(incarnation));
    if (folder.equals(usual)) {
      folder =
          usual.resolveSibling("%s-set-aside-%016x".formatted(usual.getFileName(), Ids.random()));
      new LogLink(link, Optional.empty()).linkTo(folder);
      DataDirectory.sync(link.resolveSibling("."));
    }
    if (Files.notExists(folder)) {
      Files.move(usual, folder, StandardCopyOption.ATOMIC_MOVE);
      DataDirectory.sync(folder.resolveSibling("."));
    }
  }

  /** etcd's usual place is no other disk, and people delete it after an import. */
  private boolean isWanted() throws IOException {
    if (walDirectory.isEmpty()) {
      return false;
    }
    var wal = walDirectory.get();
    return !wal.equals(MemberFolder.around(link.resolve("..").normalize()).resolve("wal"))
        || (Files.exists(wal)
            && !Files.getFileStore(wal).equals(Files.getFileStore(link.resolveSibling("."))));
  }

  /** A data directory can be moved. But a copy would write into the log of its original. */
  private void refuseCopy(Path folder) throws IOException {
    var user = Path.of(PrivateFiles.read(folder, USER).orElse(link.toString()));
    if (user.equals(link)) {
      return;
    }
    if (Files.exists(user)
        && Files.isSameFile(user, folder)
        && !Files.isSameFile(user.resolveSibling("."), link.resolveSibling("."))) {
      throw new StartException(
          "the log in %s belongs to %s; for a copy of a member, copy its --wal-dir too"
              .formatted(folder, user.getParent()));
    }
    PrivateFiles.write(folder, USER, link.toString(), "a copy of this member is not refused");
  }

  private void linkTo(Path folder) throws IOException {
    var next = link.resolveSibling("raft.next");
    Files.deleteIfExists(next);
    Files.move(Files.createSymbolicLink(next, folder), link, StandardCopyOption.ATOMIC_MOVE);
  }

  private void lock(Path folder) throws IOException {
    close();
    lock =
        DataDirectory.lock(folder)
            .orElseThrow(
                () ->
                    new StartException(
                        "the log in %s is in use by another process; stop that one first"
                            .formatted(folder)));
  }

  void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
