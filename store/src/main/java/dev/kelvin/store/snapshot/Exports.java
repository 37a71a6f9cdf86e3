package dev.kelvin.store.snapshot;

import dev.kelvin.store.etcd.EtcdExport;
import dev.kelvin.store.etcd.UnusableFileException;
import dev.kelvin.store.model.SnapshotContent;
import dev.kelvin.store.model.StateMachine.Snapshot;
import dev.kelvin.store.rocks.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/** The copies of a store that clients are saving as snapshot files. */
public final class Exports implements AutoCloseable {
  private final Source source;
  private final Consumer<Snapshot> discard;
  private final FileCheck check;
  private final Set<SnapshotExport> open = ConcurrentHashMap.newKeySet();

  /** The read lock is held while a copy is made. */
  private final ReadWriteLock copying = new ReentrantReadWriteLock();

  private volatile boolean closed;

  /** Makes the checkpoints. */
  public interface Source {
    Checkpoints.Checked checkpoint(boolean withDigest);
  }

  public Exports(Source source, Consumer<Snapshot> discard, FileCheck check) {
    this.source = source;
    this.discard = discard;
    this.check = check;
  }

  /** See {@link dev.kelvin.store.Reader#export}. */
  public SnapshotExport create(SnapshotExport.Format format, long savedAt, String writer) {
    copying.readLock().lock();
    try {
      if (closed) {
        throw new IllegalStateException("the store is closed");
      }
      var checkpoint = source.checkpoint(format == SnapshotExport.Format.NATIVE_WITH_DIGEST);
      var snapshot = checkpoint.snapshot();
      try {
        var path = Path.of(snapshot.path());
        var header = SnapshotHeaders.of(path, savedAt, writer, () -> closed);

        var export =
            new SnapshotExport(
                header,
                checkpoint.status(),
                content(format, header, path),
                closing -> {
                  open.remove(closing);
                  discard.accept(snapshot);
                });
        open.add(export);
        return export;
      } catch (RuntimeException e) {
        discard.accept(snapshot);
        throw e;
      }
    } finally {
      copying.readLock().unlock();
    }
  }

  private SnapshotContent content(SnapshotExport.Format format, SnapshotHeader header, Path path) {
    if (format != SnapshotExport.Format.ETCD) {
      return new NativeExport(header, path, check);
    }
    try {
      return new EtcdExport(path, header.origin(), () -> closed);
    } catch (UnusableFileException e) {
      throw new BadSnapshotFileException(e.getMessage(), e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (StoreException e) {
      // This names the damaged file where it stays.
      header.files().forEach(file -> check.verify(path.resolve(file.name())));
      throw e;
    }
  }

  /** Deletes the copies now, because whoever opens the directory next can use their names again. */
  @Override
  public void close() {
    closed = true;
    copying.writeLock().lock();
    try {
      List.copyOf(open).forEach(SnapshotExport::abandon);
    } finally {
      copying.writeLock().unlock();
    }
  }
}
