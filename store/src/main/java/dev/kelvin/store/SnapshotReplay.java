package dev.kelvin.store;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.MigrationState;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.store.apply.Alarms;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.PageReplay;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.command.ReplayRequests;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.ClosedStore;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.ProvenanceRow;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import dev.kelvin.store.snapshot.Checkpoints;
import dev.kelvin.store.snapshot.NewCluster;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.RevisionBump;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.store.snapshot.SnapshotHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * Brings a snapshot forward by the changes after it, in a store of its own. Its methods throw a
 * {@link BadSnapshotFileException} with a message for the user. Confined to one thread.
 */
@NullMarked
public final class SnapshotReplay implements AutoCloseable {
  private static final StoreConfig CONFIG = StoreConfig.sized(16 << 20, 16 << 20);

  private static final Member FOUNDER =
      new Member(1, "test", List.of(), List.of(), false, 1, Feature.NEWEST_COMMAND_VERSION);

  private final StoreConfig config;
  private final FileStoreDirectory directory;
  private final SnapshotHeader header;
  private final JournalState original;
  private final ReplayRequests requests;
  private final PageReplay pages;
  private Store store;
  private UnaryOperator<JournalRecord> filter = entry -> entry;

  SnapshotReplay(Path snapshot, Path work, StoreConfig config) {
    this.config = config;
    directory = FileStoreDirectory.open(work.resolve("store"));
    var path = directory.fresh();
    header = Restoration.extract(snapshot, path, config);
    directory.adopt(path);
    original = Checkpoints.read(directory.env(), path).journal();
    if (Journals.isOn(original)) {
      var copy =
          original.toBuilder()
              .clearHolds()
              .clearExpiredHolds()
              .clearUndoPins()
              .setStandby(original.getStandby().toBuilder().clearRole())
              .setMigration(MigrationState.newBuilder().setPhase(MigrationPhase.FOLLOWING))
              .build();
      ClosedStore.change(
          directory,
          config,
          (meta, rows) -> {
            rows.delete(Alarms.ROW);
            return meta.withJournal(copy);
          });
    }
    store = Store.open(directory, config);
    requests = new ReplayRequests(store.revision(), () -> 1, this::write);
    pages = new PageReplay(store.historyStatus().getNow().getPosition(), requests);
  }

  /** Opens a copy of a snapshot in an empty directory, which the caller deletes afterwards. */
  public static SnapshotReplay open(Path snapshot, Path work) {
    return new SnapshotReplay(snapshot, work, CONFIG);
  }

  /** Where the next page must begin at the latest. This can be within a revision. */
  public JournalPosition position() {
    return pages.position();
  }

  /** The state that {@link #reader} and {@link #save} show. */
  public JournalPosition reached() {
    return position().toBuilder().clearEvents().build();
  }

  /**
   * From now on, keeps the whole history of the keys with a prefix, and nothing else. The store is
   * then only for questions about these keys.
   */
  public void keepHistoryOf(ByteString prefix) {
    filter = new HistoryFilter(prefix);
  }

  /** Applies the records of a page that are new, and not beyond a limit. */
  public void apply(ChangesResponse page, JournalPosition limit) {
    if (!pages.apply(page, limit, filter)) {
      throw new BadSnapshotFileException(
          "changes are missing between the revisions %d and %d"
              .formatted(position().getRevision(), page.getAfter().getRevision()));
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

  /** The ID of the snapshot's timeline. */
  public long clusterId() {
    return store.historyStatus().getClusterId();
  }

  /** The last mark in the snapshot. It has no time if there is none. */
  public Mark snapshotMark() {
    return original.getLastMark();
  }

  /**
   * Prepares the state for a new cluster. No page may follow.
   *
   * @param revision those up to it are skipped, as {@link RevisionBump} describes it; 0 for none
   * @param more what the file is to say beside the provenance of the snapshot
   */
  public void finish(long revision, Provenance more) {
    long revisions = Math.max(0, revision - reader().revision());
    if (revisions == 0
        && !more.hasRole()
        && more.getClusterIdsCount() == 0
        && more.getHighestRevision() <= store.revision()) {
      return;
    }
    var provenance = store.provenance().toBuilder().mergeFrom(more);
    store.flush();
    store.close();
    ClosedStore.change(
        directory,
        config,
        (meta, rows) -> {
          rows.put(ProvenanceRow.KEY, provenance.build().toByteArray());
          return RevisionBump.bumped(meta, revisions);
        });
    store = Store.open(directory, config);
  }

  /**
   * Founds a store from a snapshot file as a node does, in an empty directory. Returns its status
   * with a digest.
   */
  public static HistoryStatus found(Path snapshot, Path work) {
    var directory = FileStoreDirectory.open(work.resolve("store"));
    new Restoration(snapshot, 0, false)
        .restore(directory, CONFIG, new NewCluster(new MemberChange.Found(1, FOUNDER)));
    try (var founded = Store.open(directory, CONFIG)) {
      return founded.digest();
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
