package dev.kelvin.datadir;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.kelvin.store.etcd.EtcdDigest;
import dev.kelvin.store.etcd.EtcdFile;
import dev.kelvin.store.snapshot.EtcdSnapshots;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The folder {@code member} in a data directory: that of a stopped etcd, or one that {@code etcdutl
 * snapshot restore} has made, be it etcd's or Kelvin's. A node founds its cluster from the database
 * in it, which {@link EtcdLockout} then moves aside. Its own data is where {@link MemberFolder}
 * says.
 */
@NullMarked
public final class EtcdDirectory {
  /** Notes which database the node has taken. */
  static final String IMPORTED = "imported";

  private static final String UNFINISHED = "member.restoring";

  /** What Kelvin's etcdutl writes in the place of a log. */
  private static final Path ORDER = EtcdFile.DATABASE.resolveSibling("restore");

  private static final Pattern ORDER_TEXT =
      Pattern.compile(
          "members=(\\d{1,9})\nbump=(\\d{1,15})\nid=.*\n(?:cluster=(.*)\n)?(?:name=(.*)\n)?");

  /** Each transaction of etcd changes one of the first two pages. */
  private static final int FINGERPRINT_BYTES = 128 << 10;

  /** A database that waits for its import, and the cluster that it is for. */
  public record Import(Restoration restoration, EtcdFile.Cluster cluster) {}

  private EtcdDirectory() {}

  /**
   * Makes the folder from a snapshot of Kelvin or etcd. It gets its name when it is whole.
   *
   * @param unchecked whether a file of etcd may lack a right SHA-256
   */
  public static void restore(
      Path directory, Restoration from, EtcdFile.Cluster cluster, boolean unchecked)
      throws IOException {
    boolean ofEtcd = EtcdSnapshots.is(from.file());
    if (ofEtcd) {
      try (var file = EtcdFile.open(from.file())) {
        if (unchecked) {
          file.status();
        } else {
          file.verify();
        }
      }
    } else {
      SnapshotFile.check(from.file());
    }
    DataDirectory.create(directory);
    var member = Files.createDirectory(directory.resolve(UNFINISHED));
    PrivateFiles.restrict(member);
    try {
      var snap = Files.createDirectory(member.resolve("snap"));
      var database = snap.resolve(EtcdFile.DATABASE.getFileName());
      try (var copy = Files.newOutputStream(database)) {
        Files.copy(from.file(), copy);
      }
      if (ofEtcd) {
        EtcdFile.seal(database);
      }
      var order =
          Files.writeString(
              snap.resolve(ORDER.getFileName()),
              "members=%d\nbump=%d\nid=%016x\ncluster=%s\nname=%s\n"
                  .formatted(
                      cluster.size(),
                      from.bump(),
                      Ids.random(),
                      cluster.list().replaceAll("\\s", ""),
                      cluster.self().replaceAll("\\s", "")));
      for (var written : List.of(database, order, snap, member)) {
        DataDirectory.sync(written);
      }
      Files.move(member, directory.resolve("member"));
    } catch (IOException e) {
      MoreFiles.deleteRecursively(member, RecursiveDeleteOption.ALLOW_INSECURE);
      throw e;
    }
    DataDirectory.sync(directory);
  }

  /**
   * Returns what a node that starts has to import. Changes nothing.
   *
   * @param data where the node keeps its own data
   * @throws StartException if the start would lose data, or leave it unused
   */
  public static Optional<Import> toImport(Path directory, Path data) {
    var database = directory.resolve(EtcdFile.DATABASE);
    try {
      boolean found = Files.isReadable(database);
      if (!found && !hasTraces(directory, data)) {
        return Optional.empty();
      }
      if (isUsed(data)) {
        checkMember(directory, data);
        return Optional.empty();
      }
      if (!found) {
        throw new StartException(
            "data directory %s holds an etcd member or a restore, but this node cannot read %s in it; let it read that file, restore again, or give it an empty directory"
                .formatted(directory, EtcdFile.DATABASE));
      }
      return Optional.of(read(directory));
    } catch (IOException e) {
      throw new StartException(EtcdSnapshots.failure(database, e).getMessage(), e);
    }
  }

  /** Notes which database the node takes. */
  public static void beginImport(Path directory, Path data) {
    try {
      DataDirectory.create(data);
      PrivateFiles.write(data, IMPORTED, fingerprint(directory), "the import cannot begin");
    } catch (IOException e) {
      throw StartException.cannot("begin the import in", data, e);
    }
  }

  /** Whether a folder {@code snap} has a database that is not from Kelvin's etcdutl. */
  static boolean isOfEtcd(Path snap) {
    return Files.exists(snap.resolve(EtcdFile.DATABASE.getFileName()))
        && Files.notExists(snap.resolve(ORDER.getFileName()));
  }

  /** Identifies the data of the file that {@link #toImport} has returned. Reads all of it. */
  public static String digest(Path database) {
    try {
      if (!EtcdFile.is(database)) {
        return MoreFiles.asByteSource(database).hash(Hashing.sha256()).toString();
      }
      try (var file = EtcdFile.open(database)) {
        return EtcdDigest.of(file).toString();
      }
    } catch (IOException e) {
      throw new StartException(EtcdSnapshots.failure(database, e).getMessage(), e);
    }
  }

  /** A node whose data was set aside must not bring the old data back. */
  private static boolean isUsed(Path directory) throws IOException {
    return isMember(directory) || has(directory, "set-aside-*");
  }

  /** Whether there is a folder that is unreadable, half restored, or gone before its import. */
  private static boolean hasTraces(Path directory, Path data) throws IOException {
    var snap = directory.resolve("member/snap");
    return Files.isDirectory(directory)
        && Files.isReadable(directory)
        && ((!Files.notExists(snap) && !Files.isRegularFile(snap) && !EtcdLockout.isLoop(snap))
            || has(directory, UNFINISHED)
            || has(data, IMPORTED));
  }

  private static boolean has(Path directory, String glob) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (var files = Files.newDirectoryStream(directory, glob)) {
      return files.iterator().hasNext();
    }
  }

  public static boolean isMember(Path directory) {
    return Files.exists(directory.resolve(DataDirectory.IDENTITY))
        && DataDirectory.holdsMember(directory);
  }

  /**
   * Compares a member's data with the database in the folder, if there is one.
   *
   * @throws StartException if each can have writes that the other lacks
   */
  static void checkMember(Path directory, Path data) {
    var database = directory.resolve(EtcdFile.DATABASE);
    try {
      if (Files.isReadable(database) && !wasImported(directory, data)) {
        throw new StartException(
            "%s has Kelvin's data, and in member/ a database that it has not imported. Each can have writes that the other lacks, so delete neither. To go on with Kelvin's data, move member/snap and member/wal away; to import that database, move %s away"
                .formatted(directory, data.equals(directory) ? "everything beside member/" : data));
      }
    } catch (IOException e) {
      throw new StartException(EtcdSnapshots.failure(database, e).getMessage(), e);
    }
  }

  /** Beside the database that was moved aside, even an equal one was put there to be used. */
  private static boolean wasImported(Path directory, Path data) throws IOException {
    return Files.notExists(directory.resolve("member").resolve(EtcdLockout.ASIDE))
        && PrivateFiles.read(data, IMPORTED).equals(Optional.of(fingerprint(directory)));
  }

  private static String fingerprint(Path directory) throws IOException {
    var file =
        directory.resolve(Files.exists(directory.resolve(ORDER)) ? ORDER : EtcdFile.DATABASE);
    return MoreFiles.asByteSource(file).slice(0, FINGERPRINT_BYTES).hash(Hashing.sha256()) + "\n";
  }

  private static Import read(Path directory) throws IOException {
    var database = directory.resolve(EtcdFile.DATABASE);
    var order = ORDER_TEXT.matcher(PrivateFiles.read(directory, ORDER.toString()).orElse(""));
    if (order.matches()) {
      long bump = Long.parseLong(order.group(2));
      return new Import(
          new Restoration(database, bump, bump > 0),
          new EtcdFile.Cluster(
              Integer.parseInt(order.group(1)),
              Objects.toString(order.group(3), ""),
              Objects.toString(order.group(4), "")));
    }
    try (var file = EtcdFile.open(database)) {
      return new Import(new Restoration(database, 0, false), file.cluster());
    }
  }
}
