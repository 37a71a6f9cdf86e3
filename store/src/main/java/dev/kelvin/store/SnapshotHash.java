package dev.kelvin.store;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import dev.kelvin.store.snapshot.EtcdSnapshots;
import dev.kelvin.store.snapshot.Restoration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Computes for a snapshot file the hash that a member with its keys has. */
@NullMarked
public final class SnapshotHash {
  private static final StoreConfig CONFIG = StoreConfig.sized(8 << 20, 16 << 20);

  private SnapshotHash() {}

  /**
   * Unpacks the file beside itself, or else into the temporary directory.
   *
   * @param revision 0 for the last one
   * @return as {@link Reader#hash(HashKVRequest)}
   * @throws BadSnapshotFileException with a message for the user
   */
  public static Outcome of(Path file, long revision) {
    var beside = file.toAbsolutePath().resolveSibling(".");
    try {
      var work =
          Files.isWritable(beside)
              ? Files.createTempDirectory(beside, ".kelvin-hash-")
              : Files.createTempDirectory("kelvin-hash-");
      try {
        return hash(file, revision, FileStoreDirectory.open(work));
      } finally {
        MoreFiles.deleteRecursively(work, RecursiveDeleteOption.ALLOW_INSECURE);
      }
    } catch (StoreException | NoSpaceException e) {
      throw new BadSnapshotFileException("cannot unpack %s: %s".formatted(file, e.getMessage()), e);
    } catch (IOException e) {
      throw EtcdSnapshots.failure(file, e);
    }
  }

  private static Outcome hash(Path file, long revision, FileStoreDirectory directory) {
    var path = directory.fresh();
    var _ = Restoration.extract(file, path, CONFIG);
    directory.adopt(path);
    try (var store = Store.open(directory, CONFIG)) {
      // A file in etcd's format does not say its cluster format, and is not of the first.
      return EtcdSnapshots.is(file)
          ? store.keysHash(revision)
          : store.hash(HashKVRequest.newBuilder().setRevision(revision).build());
    }
  }
}
