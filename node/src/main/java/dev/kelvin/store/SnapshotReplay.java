package dev.kelvin.store;

import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.MigrationState;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.store.apply.Alarms;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.command.ReplayRequests;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.ClosedStore;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import dev.kelvin.store.snapshot.Checkpoints;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.RevisionBump;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.store.snapshot.SnapshotHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Brings a snapshot forward by the changes after it, in a store of its own. Its methods throw a
 * {@link BadSnapshotFileException} with a message for the user. Confined to one thread.
 */
@NullMarked
public final class SnapshotReplay implements AutoCloseable {
  private static final StoreConfig CONFIG = StoreConfig.sized(32 << 20, 64 << 20);

  private final FileStoreDirectory directory;
  private final SnapshotHeader header;
  private final JournalState original;
  private final ReplayRequests requests;
  private Store store;
  private JournalPosition position;

  private SnapshotReplay(Path snapshot, Path work) {
    directory = FileStoreDirectory.open(work.resolve("store"));
    var path = directory.fresh();
    header = Restoration.extract(snapshot, path, CONFIG);
    directory.adopt(path);
    original = Checkpoints.read(directory.env(), path).journal();
    if (Journals.isOn(original)) {
      var copy =
          original.toBuilder()
              .clearHolds()
              .setMigration(MigrationState.newBuilder().setPhase(MigrationPhase.FOLLOWING))
              .build();
      ClosedStore.change(
          directory,
          CONFIG,
          (meta, rows) -> {
            rows.delete(Alarms.ROW);
            return meta.withJournal(copy);
          });
    }
    store = Store.open(directory, CONFIG);
    position = store.historyStatus().getNow().getPosition();
    requests = new ReplayRequests(store.revision(), () -> 1, this::write);
  }

  /** Opens a copy of a snapshot in an empty directory, which the caller deletes afterwards. */
  public static SnapshotReplay open(Path snapshot, Path work) {
    return new SnapshotReplay(snapshot, work);
  }

  /** Where the next page must begin at the latest. This can be within a revision. */
  public JournalPosition position() {
    return position;
  }

  /** The state that {@link #reader} and {@link #save} show. */
  public JournalPosition reached() {
    return position.toBuilder().clearEvents().build();
  }

  /** Applies the records of a page that are new, and not beyond a limit. */
  public void apply(ChangesResponse page, JournalPosition limit) {
    var at = page.getAfter();
    if (JournalPositions.isBefore(position, at)) {
      if (position.getRevision() >= limit.getRevision()
          && (at.getRevision() > limit.getRevision()
              || at.getEvents() > 0
              || position.getSequence() >= limit.getSequence())) {
        return;
      }
      throw new BadSnapshotFileException(
          "changes are missing between the revisions %d and %d"
              .formatted(position.getRevision(), at.getRevision()));
    }
    for (var entry : page.getRecordsList()) {
      long whole = entry.getRevision() - (entry.hasEvent() ? 1 : 0);
      if (whole > at.getRevision()) {
        at = JournalPositions.of(whole, at.getSequence(), 0);
        advance(at);
      }
      at =
          entry.hasEvent()
              ? JournalPositions.of(whole, at.getSequence(), at.getEvents() + 1)
              : JournalPositions.of(whole, entry.getSequence(), 0);
      if (entry.getRevision() > limit.getRevision() || JournalPositions.isBefore(limit, at)) {
        return;
      }
      if (JournalPositions.isBefore(position, at)) {
        if (!entry.hasEvent()) {
          // In a group, the lease of a key's own would exist before the key, and become a shared
          // one.
          requests.endRevision();
        }
        requests.add(entry);
        advance(at);
      }
    }
    advance(page.getThrough());
  }

  private void advance(JournalPosition to) {
    if (JournalPositions.isBefore(position, to)) {
      position = to;
      if (to.getEvents() == 0) {
        requests.endRevision();
      }
    }
  }

  private void write(ReplayRequest.Builder builder) {
    var request = builder.build();
    var refusal =
        Journals.isOn(original)
            ? ReplayChecks.ofRequest(request, store.journal().getMigration(), store.revision())
            : ApiError.OLD_FORMAT;
    if (refusal != null) {
      throw new BadSnapshotFileException(
          "the changes after revision %d cannot be applied: %s"
              .formatted(store.revision(), refusal.text()));
    }
    var root = new Principal(AuthState.ROOT, store.auth().revision());
    var command =
        CommandCodec.standard().encode(CommandKind.REPLAY, 0, 0, 0, root, request.toByteArray());
    var last = store.applied();
    store.apply(
        List.of(new Entry(last.index() + 1, last.term(), EntryKind.COMMAND, command)),
        StateMachine.Listener.NOBODY);
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
  }

  public Reader reader() {
    requests.flush();
    return store;
  }

  /**
   * Skips the revisions up to this one, as {@link RevisionBump} describes it. No page may follow.
   */
  public void bumpTo(long revision) {
    long revisions = revision - reader().revision();
    if (revisions > 0) {
      store.flush();
      store.close();
      RevisionBump.apply(directory, CONFIG, revisions);
      store = Store.open(directory, CONFIG);
    }
  }

  /** Writes a snapshot file in Kelvin's own format. */
  public void save(OutputStream out) throws IOException {
    long savedAt = Math.max(header.savedAt(), reader().journal().getLastMark().getTimeMillis());
    try (var export = store.export(SnapshotExport.Format.NATIVE, savedAt, header.writer())) {
      export.writeTo(out);
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
