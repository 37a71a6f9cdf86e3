package dev.kelvin.datadir;

import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps etcd and its tools out of a member's data directory. In the place of etcd's folder {@code
 * member/snap} is a link that leads to itself, so every access fails, and not with "no such file".
 * etcd then refuses to start, {@code member/snap/db} cannot be copied, and etcd-backup-restore
 * stops. That tool deletes a directory in which the folder is missing or is a plain file.
 */
@NullMarked
public final class EtcdLockout {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final String SNAP = "snap";

  /** The name of the imported folder {@code snap}. */
  static final String ASIDE = "snap.etcd";

  private static final Path LOOP = Path.of(SNAP, "the-data-here-is-kelvins");

  private EtcdLockout() {}

  /**
   * Moves an imported database aside, and locks etcd out. Must precede each start of a member, so
   * that it also completes what a crash has interrupted.
   *
   * @param data where the member keeps its own data
   * @throws StartException if etcd could still start on an old database
   */
  public static void impose(Path data) {
    var member = MemberFolder.around(data);
    var snap = member.resolve(SNAP);
    if (!Files.isDirectory(member) || isLoop(snap)) {
      return;
    }
    if (Files.isDirectory(snap)) {
      moveAside(snap);
    }
    try {
      var next = member.resolve(SNAP + ".next");
      Files.deleteIfExists(next);
      Files.move(Files.createSymbolicLink(next, LOOP), snap, StandardCopyOption.ATOMIC_MOVE);
      DataDirectory.sync(member);
    } catch (IOException noLinks) {
      PrivateFiles.write(
          member, SNAP, "The data of this member is Kelvin's.\n", "an etcd could start here");
    }
  }

  private static void moveAside(Path snap) {
    var aside = snap.resolveSibling(ASIDE);
    try {
      if (Files.exists(aside)) {
        Files.move(aside, aside.resolveSibling(ASIDE + "-%016x".formatted(Ids.random())));
      }
      Files.move(snap, aside, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new StartException(
          "cannot rename %s to %s: %s. An etcd could serve the old data in it, so let this node rename that folder, or do it yourself"
              .formatted(snap, ASIDE, FileErrors.reason(snap, e)),
          e);
    }
    LOG.infof("moved the imported database to %s; this member no longer needs it", aside);
  }

  /**
   * Gives a directory back to etcd as it was before the import. Kelvin's data stays. A member goes
   * on with it only if no etcd has run meanwhile.
   *
   * @return where Kelvin's data is
   * @throws StartException if a member runs there, or if etcd has no files there
   */
  public static Path lift(Path directory) {
    var member = directory.resolve("member");
    var snap = member.resolve(SNAP);
    var aside = member.resolve(ASIDE);
    try (var data = DataDirectory.inspect(MemberFolder.locate(directory))) {
      if (!EtcdDirectory.isOfEtcd(aside) || Files.isDirectory(snap)) {
        throw new StartException(
            "%s has no files of etcd that an import has moved aside. To move a cluster to etcd, run etcdctl snapshot save, and restore the file with etcd's etcdutl"
                .formatted(directory));
      }
      Files.deleteIfExists(snap);
      Files.move(aside, snap, StandardCopyOption.ATOMIC_MOVE);
      DataDirectory.sync(member);
      return data.path();
    } catch (IOException e) {
      throw StartException.cannot("move etcd's files back in", member, e);
    }
  }

  static boolean isLoop(Path snap) {
    try {
      return Files.readSymbolicLink(snap).equals(LOOP);
    } catch (IOException noLink) {
      return false;
    }
  }
}
