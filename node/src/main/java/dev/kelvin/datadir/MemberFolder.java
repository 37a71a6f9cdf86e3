package dev.kelvin.datadir;

import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Decides where in its data directory a node keeps its data. etcd's runbooks wipe, move and replace
 * the folder {@code member}, so a node in etcd's place keeps everything in there. Data that is in
 * the directory itself stays where it is.
 *
 * @param used whether a new node keeps its data in the folder
 * @param etcdWal where an etcd that is to be imported has its log, if not in the folder
 */
@NullMarked
public record MemberFolder(boolean used, Optional<Path> etcdWal) {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final Path OWN = Path.of("member", "kelvin");

  /** Returns where the data of a directory is. Changes nothing. */
  public static Path locate(Path directory) {
    return Files.exists(directory.resolve(OWN)) && !hasData(directory)
        ? directory.resolve(OWN)
        : directory;
  }

  /** Returns the folder {@code member} of the directory that a node has its data in. */
  static Path around(Path data) {
    return data.endsWith(OWN) ? data.resolve("..").normalize() : data.resolve("member");
  }

  private static boolean hasData(Path directory) {
    return Stream.of(DataDirectory.IDENTITY, "raft", "store", EtcdDirectory.IMPORTED)
        .anyMatch(name -> Files.exists(directory.resolve(name)));
  }

  /**
   * Returns where a node that starts has its data, or will have it.
   *
   * @throws StartException if there is data in both places
   */
  public Path choose(Path directory) {
    if (hasData(directory) && Files.exists(directory.resolve(OWN))) {
      throw new StartException(
          "%s has the data of one node in member/, and that of another beside it. Move one of them away"
              .formatted(directory));
    }
    return used && !hasData(directory) ? directory.resolve(OWN) : locate(directory);
  }

  /**
   * Closes the directory of a new node in etcd's place to other users, as the CIS benchmark asks.
   * One that has other files may have other uses, and stays as it is.
   */
  public void prepare(Path directory) {
    if (!used) {
      return;
    }
    try {
      Files.createDirectories(directory);
      var files = directory.toFile().list((_, name) -> !name.equals("lost+found"));
      if (files != null && files.length == 0 && PrivateFiles.isOwn(directory)) {
        PrivateFiles.restrict(directory);
      }
      // The lockout of etcd needs it, also if the data is beside it.
      DataDirectory.create(directory.resolve("member"));
    } catch (IOException e) {
      // The start says what is wrong with the directory.
    }
  }

  /** Lets an import find the log of etcd where that usually is. An earlier link is replaced. */
  public void linkWal(Path directory) {
    var usual = directory.resolve("member/wal");
    try {
      if (etcdWal.filter(Files::isDirectory).isPresent()
          && Files.isDirectory(directory.resolve("member/snap"))
          && !Files.isDirectory(usual, LinkOption.NOFOLLOW_LINKS)
          && !(Files.exists(usual) && Files.isSameFile(usual, etcdWal.get()))) {
        Files.deleteIfExists(usual);
        Files.createSymbolicLink(usual, etcdWal.get());
      }
    } catch (IOException e) {
      throw new StartException(
          "cannot link %s to %s: %s".formatted(usual, etcdWal.get(), FileErrors.reason(usual, e)),
          e);
    }
  }

  /** Ends that link after the import. To delete {@code member/wal/} would empty its target. */
  public void unlinkWal(Path directory) {
    var usual = directory.resolve("member/wal");
    try {
      if (Files.isSymbolicLink(usual)
          && etcdWal.equals(Optional.of(Files.readSymbolicLink(usual)))) {
        Files.delete(usual);
      }
    } catch (IOException e) {
      LOG.warnf("cannot delete the link %s: %s", usual, FileErrors.reason(usual, e));
    }
  }
}
