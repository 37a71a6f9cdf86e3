package dev.kelvin.store.snapshot;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.kelvin.error.FileErrors;
import dev.kelvin.memory.Pool;
import dev.kelvin.proto.etcdfiles.Origin;
import dev.kelvin.store.etcd.EtcdExport;
import dev.kelvin.store.etcd.EtcdFile;
import dev.kelvin.store.etcd.EtcdImport;
import dev.kelvin.store.etcd.UnusableFileException;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.scan.CachedDatabase;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.Env;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Takes etcd's snapshots in the place of Kelvin's, and converts Kelvin's into etcd's. All methods
 * throw a {@link BadSnapshotFileException} with a message for the user.
 */
@NullMarked
public final class EtcdSnapshots {

  private EtcdSnapshots() {}

  /** Whether a file is in etcd's format. {@link SnapshotFile} explains one that cannot be read. */
  public static boolean is(Path file) {
    try {
      return EtcdFile.is(file);
    } catch (IOException e) {
      return false;
    }
  }

  /** Reads a whole file of either format, and verifies the checksums that it has. */
  public static EtcdFile.Status status(Path path) {
    if (!is(path)) {
      var summary = SnapshotFile.check(path);
      return new EtcdFile.Status(
          summary.hash(), summary.header().revision(), summary.header().keys(), summary.size(), "");
    }
    try (var file = EtcdFile.open(path)) {
      if (file.hasDigest() || file.origin().isPresent()) {
        file.verify();
      }
      return file.status();
    } catch (IOException e) {
      throw failure(path, e);
    }
  }

  /** As {@link SnapshotFile#extract}. The header names no cluster and no files. */
  static SnapshotHeader extract(Path path, String directory, StoreConfig config) {
    var leases = config.memory().pool(Pool.LEASES);
    try (var file = EtcdFile.open(path)) {
      file.verify();
      RocksDB.loadLibrary();
      var database = new CachedDatabase(Env.getDefault(), directory, config, true);
      try {
        var result =
            EtcdImport.run(
                file, database, (leases.limitBytes() + leases.reserveBytes()) / Lease.HEAP_BYTES);
        database.flush();
        var meta = result.meta();
        return new SnapshotHeader(
            meta.format(),
            0,
            meta.revision(),
            meta.compact(),
            result.keys(),
            result.leases(),
            0,
            "etcd",
            List.of());
      } finally {
        database.retire();
      }
    } catch (RocksDBException e) {
      throw Database.failure(e);
    } catch (IOException e) {
      throw failure(path, e);
    }
  }

  /** Writes one of Kelvin's snapshots in etcd's format. The file gets its name when it is whole. */
  public static void convert(Path from, Path to) {
    if (is(from)) {
      throw new BadSnapshotFileException(from + " is in etcd's format already");
    }
    if (Files.exists(to)) {
      throw new BadSnapshotFileException(to + " exists: give the name of a new file");
    }
    try {
      var work = Files.createTempDirectory(to.toAbsolutePath().getParent(), ".kelvin-convert-");
      try {
        Files.move(export(from, work), to);
      } finally {
        MoreFiles.deleteRecursively(work, RecursiveDeleteOption.ALLOW_INSECURE);
      }
    } catch (StoreException | NoSpaceException e) {
      throw new BadSnapshotFileException(
          "cannot convert %s: %s".formatted(from, e.getMessage()), e);
    } catch (IOException e) {
      throw failure(to, e);
    }
  }

  private static Path export(Path from, Path work) throws IOException {
    var store = work.resolve("store");
    var header = Restoration.extract(from, store.toString(), StoreConfig.sized(8 << 20, 16 << 20));
    var status = Checkpoints.read(Env.getDefault(), store.toString()).status();
    // Only its owner can read such a file.
    var file = Files.createTempFile(work, "etcd", ".db");
    try (var export =
            new SnapshotExport(
                header, status, new EtcdExport(store, header.origin(), () -> false), _ -> {});
        var out = new FileOutputStream(file.toFile())) {
      export.writeTo(out);
      out.getFD().sync();
    }
    return file;
  }

  /** Returns what Kelvin has noted in a file of etcd's format. */
  public static Optional<Origin> origin(Path path) {
    try (var file = EtcdFile.open(path)) {
      return file.origin();
    } catch (IOException e) {
      throw failure(path, e);
    }
  }

  public static BadSnapshotFileException failure(Path file, IOException e) {
    return new BadSnapshotFileException(
        e instanceof UnusableFileException
            ? e.getMessage()
            : "cannot use %s: %s".formatted(file, FileErrors.reason(file, e)),
        e);
  }
}
