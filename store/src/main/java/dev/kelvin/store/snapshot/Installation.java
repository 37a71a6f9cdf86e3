package dev.kelvin.store.snapshot;

import com.google.common.io.ByteSource;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.FileErrors;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.raft.SnapshotMeta;
import dev.kelvin.store.apply.Alarms;
import dev.kelvin.store.apply.OpenStore;
import dev.kelvin.store.command.Command;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.model.StateMachine.Snapshot;
import dev.kelvin.store.rocks.AuthRow;
import dev.kelvin.store.rocks.CompactedHistory;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreDirectory;
import dev.kelvin.store.rocks.TermsRow;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.RocksDBException;

/**
 * Makes the next database of a standby from the snapshot file whose parts the present one has. All
 * members do so at the same log entry, so a refusal must depend on nothing but the log.
 */
@NullMarked
public final class Installation {
  private final OpenStore old;
  private final InstallRequest request;
  private final Position position;

  private Installation(OpenStore old, InstallRequest request, Position position) {
    this.old = old;
    this.request = request;
    this.position = position;
  }

  /**
   * Returns the database as of a command {@code INSTALL}; empty if the command is to be refused.
   *
   * @param old has applied the entry before it
   * @throws NoSpaceException if the disk has no room for the database
   */
  public static Optional<Snapshot> prepare(
      OpenStore old,
      Command command,
      Position position,
      StoreDirectory directory,
      StoreConfig config) {
    InstallRequest request;
    try {
      request = InstallRequest.parseFrom(command.payload());
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
    if (old.auth().admin(command.client()) != null
        || ReplayChecks.refusal(request, old.meta().journal()) != null) {
      return Optional.empty();
    }

    var path = directory.fresh();
    Optional<Snapshot> prepared = Optional.empty();
    try {
      prepared = new Installation(old, request, position).prepare(path, directory, config);
      return prepared;
    } catch (IOException e) {
      var reason = FileErrors.reason(e);
      throw reason.toLowerCase(Locale.ROOT).contains("no space left")
          ? new NoSpaceException(reason)
          : new UncheckedIOException(e);
    } catch (RocksDBException e) {
      throw Database.failure(e);
    } finally {
      if (prepared.isEmpty()) {
        directory.discard(path);
      }
    }
  }

  private Optional<Snapshot> prepare(String path, StoreDirectory directory, StoreConfig config)
      throws IOException, RocksDBException {
    try (var rows = DatabaseSource.latest(old.database(), old.meta());
        var content = ByteSource.concat(parts(rows)).openStream()) {
      var header = SnapshotFile.extract(content, request.getSizeBytes(), Path.of(path)).header();
      if (header.storeFormat() > Feature.SKIPPED_REVISIONS.storeFlag() && !request.getExtended()) {
        // Such an entry of an older log was refused when it was new, and must be refused again.
        return Optional.empty();
      }
    } catch (BadSnapshotFileException e) {
      return Optional.empty();
    }
    var copied = Restoration.finishLargeCommand(path, config);
    if (copied.revision() < old.meta().revision() || copied.timelineId() == 0) {
      return Optional.empty();
    }

    var database = new CachedDatabase(directory.env(), path, config, false);
    try {
      var batch = new RowBatch(database.events());
      batch.deleteAll(RowFormat.JOURNAL);
      batch.deleteAll(RowFormat.STAGED);
      try (var rows = DatabaseSource.latest(database, copied)) {
        Restoration.renewLeases(rows, batch);
      }
      var users = AuthRow.decode(database.get(AuthRow.KEY)).replacing(old.auth());
      batch.put(AuthRow.KEY, users.encode());
      batch.put(TermsRow.KEY, TermsRow.encode(old.terms(), old.meta().cluster().id()));
      batch.put(Alarms.ROW, new Alarms(old.alarms()).encode());
      if (request.getTimelineId() != 0 && request.getTimelineId() != copied.timelineId()) {
        // The watches of this cluster have followed another history.
        batch.delete(CompactedHistory.ROW);
      }
      batch.put(Meta.ROW, next(copied, users.used()).encode());
      database.write(batch);
      database.flush();
    } finally {
      database.retire();
    }
    var members = old.meta().cluster().membership();
    return Optional.of(
        new Snapshot(new SnapshotMeta(position.index(), position.term(), members), path));
  }

  private Iterable<ByteSource> parts(DatabaseSource rows) {
    return () -> IntStream.range(0, request.getParts()).mapToObj(n -> part(rows, n)).iterator();
  }

  private static ByteSource part(DatabaseSource rows, int number) {
    return new ByteSource() {
      @Override
      public InputStream openStream() throws IOException {
        var row = rows.get(RowFormat.numbered(RowFormat.STAGED, number));
        return ReplayRequest.parseFrom(row).getMirror().getSnapshotPart().newInput();
      }
    };
  }

  private Meta next(Meta copied, boolean users) {
    var journal = copied.journal();
    // The digest of the snapshot itself is still to be compared.
    var standby =
        Standbys.copyOf(
                journal.getStandby(), copied.timelineId(), copied.revision(), journal.getSequence())
            .addAllEarlierTimelineIds(copied.cluster().ancestors());
    var known = old.meta().journal().getStandby();
    if (known.hasRecord() && !standby.hasRecord()) {
      standby.setRecord(known.getRecord());
    }
    standby.getProgressBuilder().setCheckedSequence(journal.getSequence() - 1);
    var mirror =
        journal.toBuilder()
            .setClusterFormat(old.meta().journal().getClusterFormat())
            .clearHolds()
            .clearExpiredHolds()
            .clearUndoPins()
            .clearMigration()
            .setCompactsForSpace(old.meta().journal().getCompactsForSpace())
            .setStandby(standby);
    if (!Journals.isOn(journal)) {
      mirror.setFirstRevision(copied.revision());
    }
    // The watches of this cluster must not go on in another history.
    long timelineId = request.getTimelineId();
    boolean skipped =
        copied.status().getAncestorsList().contains(timelineId)
            && copied.skips().contains(old.meta().revision() + 1);
    boolean watched =
        !skipped
            && timelineId != 0
            && timelineId != copied.timelineId()
            && copied.compact() <= old.meta().revision();
    return new Meta(
        position,
        copied.revision(),
        watched ? copied.revision() : copied.compact(),
        old.meta().cluster(),
        true,
        users,
        mirror.build());
  }
}
