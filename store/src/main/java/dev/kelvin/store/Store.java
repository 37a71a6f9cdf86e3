package dev.kelvin.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntrySource;
import dev.kelvin.request.Description;
import dev.kelvin.store.apply.OpenStore;
import dev.kelvin.store.apply.ReadOnlyTxn;
import dev.kelvin.store.catalog.CatalogRows;
import dev.kelvin.store.command.AuthEntry;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.LoggedUsers;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.ChangesRead;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.CompactedChanges;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseKeys;
import dev.kelvin.store.model.LeaseListener;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.ReadBudget;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.read.DatabaseCursor;
import dev.kelvin.store.read.Forecasts;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.ProvenanceRow;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreDirectory;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.rocks.StoreSizes;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.CompactedScan;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.JournalRows;
import dev.kelvin.store.scan.LeaseRows;
import dev.kelvin.store.scan.RangeCount;
import dev.kelvin.store.snapshot.Checkpoints;
import dev.kelvin.store.snapshot.Exports;
import dev.kelvin.store.snapshot.Installation;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.store.tenant.Tenants;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rocksdb.RocksDBException;

/**
 * etcd's multi-version key-value model on RocksDB. RocksDB's own write-ahead log is off. After a
 * crash, the lost changes are applied again from the Raft log, beginning after {@link #durable}.
 *
 * <p>A write that finds no space on the disk throws {@link dev.kelvin.store.model.NoSpaceException}
 * and can be repeated. Every other failure of the database throws {@link StoreException}. Then the
 * store must be closed.
 */
public final class Store implements StateMachine, Reader {
  private final StoreDirectory directory;
  private final StoreConfig config;
  private final StoreMeter meter = new StoreMeter();
  private volatile OpenStore live;
  private volatile boolean closed;
  private volatile boolean holding = true;
  private volatile boolean inlining;
  private volatile StoreException failure;
  private final RemovalWaiters removals = new RemovalWaiters();
  private volatile ChangeListener changeListener = ChangeListener.NOBODY;
  private volatile LeaseListener leaseListener = LeaseListener.NOBODY;
  private volatile Consumer<ByteString> secretListener = _ -> {};
  private volatile LoggedUsers loggedUsers;
  private final Exports exports = new Exports(this::checkpoint, this::discard, this::verify);

  private Store(StoreDirectory directory, StoreConfig config) {
    this.directory = directory;
    this.config = config;
    try {
      live =
          new OpenStore(
              new CachedDatabase(directory.env(), directory.live(), config, true), config, meter);
    } catch (RocksDBException e) {
      throw StoreException.opening(e);
    }
  }

  /**
   * @throws dev.kelvin.store.model.UnknownFormatException if a later version wrote the store
   */
  public static Store open(StoreDirectory directory, StoreConfig config) {
    return new Store(directory, config);
  }

  @Override
  public Position applied() {
    return live.meta().applied();
  }

  @Override
  public long exposedIndex() {
    return live.exposedIndex();
  }

  @Override
  public Position durable() {
    return use(OpenStore::durable);
  }

  @Override
  public ClusterState cluster() {
    return live.meta().cluster();
  }

  @Override
  public long revision() {
    return live.meta().revision();
  }

  @Override
  public long compactRevision() {
    return Math.max(0, live.meta().compact());
  }

  @Override
  public long physicallyCompacted() {
    return live.physicallyCompacted();
  }

  @Override
  public void apply(List<Entry> entries, Listener listener) {
    for (var entry : entries) {
      AuthEntry.of(entry)
          .map(auth -> auth.command().getClusterSecret())
          .filter(secret -> !secret.isEmpty())
          .ifPresent(secretListener);
    }
    int first = 0;
    for (int i = 0; i < entries.size(); i++) {
      if (CommandCodec.hasKind(entries.get(i).data(), CommandKind.INSTALL)) {
        applyInPlace(entries.subList(first, i), listener);
        first = replaceData(entries.get(i), listener) ? i + 1 : i;
      }
    }
    applyInPlace(first == 0 ? entries : entries.subList(first, entries.size()), listener);
  }

  private void applyInPlace(List<Entry> entries, Listener listener) {
    use(
        state -> {
          state.apply(entries, listener, changeListener, leaseListener);
          return null;
        });
  }

  /** Gives a standby the data of a snapshot file. Returns false if the entry is to be refused. */
  private boolean replaceData(Entry entry, Listener listener) {
    var command = config.codec().decode(entry.data());
    var position = new Position(entry.index(), entry.term());
    var prepared = use(state -> Installation.prepare(state, command, position, directory, config));
    if (prepared.isEmpty()) {
      return false;
    }
    install(prepared.get());
    directory.logFollows();
    if (listener.waits(command.incarnation(), command.request())) {
      listener.outcome(command.request(), new Outcome.Done(journal().getStandby()));
    }
    return true;
  }

  @Override
  public Outcome lookup(RangeRequest request) {
    var outcome = use(state -> state.lookup(request));
    if (outcome != null) {
      meter.range();
    }
    return outcome;
  }

  @Override
  public Outcome txn(TxnRequest request) {
    return use(state -> ReadOnlyTxn.run(state.database(), request, meter));
  }

  @Override
  public Outcome txn(TxnRequest request, ReadBudget budget) {
    return use(
        state ->
            state.briefly(
                budget,
                source -> ReadOnlyTxn.whole(source, request, budget.responseBytes(), meter)));
  }

  @Override
  public RangeCursor cursor(RangeRequest request, long pageBytes) {
    return use(state -> cursor(state, request, pageBytes));
  }

  private DatabaseCursor cursor(OpenStore state, RangeRequest request, long pageBytes) {
    return new DatabaseCursor(state.database(), request, pageBytes, meter, e -> failure = e);
  }

  @Override
  public long length(RangeRequest request, long most, Effort effort) {
    return use(
        state -> {
          try (var cursor = cursor(state, request, 0)) {
            return cursor.length(most, effort);
          }
        });
  }

  @Override
  public Forecast forecast(Description write, long maxKeys) {
    return read(source -> Forecasts.of(source, write, maxKeys));
  }

  @Override
  public long longKeyBytes(boolean exact) {
    return use(
        state -> {
          var keys = state.database().longKeys();
          if (exact) {
            keys.measure(state.database());
          }
          return keys.bytes();
        });
  }

  @Override
  public long lengthInMemory(RangeRequest request) {
    return use(state -> state.lengthInMemory(request));
  }

  /**
   * Returns the counts since this object was created. The installation of a snapshot does not reset
   * them.
   */
  public StoreMeter meter() {
    return meter;
  }

  @Override
  public Outcome hash() {
    return read(source -> new StateHash(source).hash());
  }

  @Override
  public Outcome hash(HashKVRequest request) {
    return read(source -> new StateHash(source).hashKv(request.getRevision()));
  }

  /** The answer to HashKV from cluster format 2 on. */
  Outcome keysHash(long revision) {
    return read(source -> new StateHash(source).hash(revision, false));
  }

  /** The hash that members compare. It includes the history, and is the same in all formats. */
  public Outcome historyHash(long revision) {
    return read(source -> new StateHash(source).hash(revision));
  }

  @Override
  public JournalState journal() {
    return live.meta().journal();
  }

  @Override
  public HistoryStatus historyStatus() {
    return live.meta().status();
  }

  @Override
  public Outcome history(Function<Past, Outcome> work) {
    return read(source -> work.apply(new JournalRows(source)));
  }

  @Override
  public Outcome catalog(Function<Catalog, Outcome> work) {
    return read(source -> work.apply(new CatalogRows(source)));
  }

  @Override
  public Provenance provenance() {
    return read(source -> ProvenanceRow.decode(source.get(ProvenanceRow.KEY)));
  }

  @Override
  public boolean holdsHistory() {
    return holding;
  }

  /** Sets whether this member keeps compacted events for backups. */
  public void holdHistory(boolean hold) {
    holding = hold;
  }

  /**
   * Sets whether the store keeps small values twice, to make ranges faster. At first it does not.
   */
  public void inlineValues(boolean allowed) {
    inlining = allowed;
    live.database().inlineValues().allow(allowed);
  }

  /** Sets the listener for changes. Call this before anything is applied. */
  public void listen(ChangeListener listener) {
    changeListener = listener;
  }

  /** Sets the listener for leases. Call this before anything is applied. */
  public void listen(LeaseListener listener) {
    leaseListener = listener;
  }

  /**
   * Sets who keeps the cluster's secret, which must be in no snapshot. Call this before anything is
   * applied.
   */
  public void listenForSecret(Consumer<ByteString> listener) {
    secretListener = listener;
  }

  /** Has {@link #auth} include the {@link LoggedUsers}. Call this before anything is applied. */
  public void anticipateUsers(EntrySource log) {
    loggedUsers = LoggedUsers.find(log, applied(), live.auth()).orElse(null);
  }

  @Override
  public Lease lease(long id) {
    return live.lease(id);
  }

  @Override
  public List<Lease> leases() {
    return live.leases();
  }

  @Override
  public int leaseCount() {
    return live.leaseCount();
  }

  @Override
  public int leaseCount(String tenant) {
    return live.leaseCount(tenant);
  }

  @Override
  public Tenants tenants() {
    return live.tenants();
  }

  @Override
  public OptionalLong keyCount() {
    return use(state -> RangeCount.all(state.database()));
  }

  @Override
  public List<Alarm> alarms() {
    return live.alarms();
  }

  @Override
  public AuthState auth() {
    var logged = loggedUsers;
    return logged != null && logged.isAheadOf(applied()) ? logged.users() : live.auth();
  }

  @Override
  public int leasesWithin(List<Long> ids, KeyRanges keys) {
    return read(
        source -> {
          var rows = new LeaseRows(source);
          return (int) ids.stream().takeWhile(id -> rows.areWithin(id, keys)).count();
        });
  }

  @Override
  public LeaseKeys leaseKeys(long id) {
    return read(source -> new LeaseRows(source).withKeys(id));
  }

  @Override
  public long leaseKeysLength(long id) {
    return read(
        source -> {
          var length = new LongAdder();
          new LeaseRows(source)
              .keys(id, key -> length.add(CodedOutputStream.computeBytesSizeNoTag(key)));
          return length.sum();
        });
  }

  @Override
  public ChangesRead changes(long from, int sub, ChangeVisitor visitor) {
    return read(
        source ->
            source.changesUpToSkip(from, sub, change -> visitor.visit(change, source::previous)));
  }

  @Override
  public CompactedChanges compactedChanges(CompactedChanges soFar, long maxBytes) {
    return read(source -> new CompactedScan(source, soFar).step(soFar.position(), maxBytes));
  }

  @Override
  public KeyValue previous(Change change) {
    return use(
        state -> {
          // Read the event before the compacted revision: rows are removed only after this revision
          // has changed.
          var event = state.event(change.previousMod(), change.previousSub());
          return event == null || change.revision() - 1 < state.meta().compact()
              ? null
              : event.version().toKeyValue(event.key());
        });
  }

  @Override
  public long unflushedBytes() {
    return sizes().unflushedBytes();
  }

  @Override
  public void flush() {
    use(
        state -> {
          state.database().flush();
          return null;
        });
  }

  @Override
  public boolean hasHousekeeping() {
    return live.hasHousekeeping(holding);
  }

  @Override
  public boolean housekeep() {
    boolean worked = use(state -> state.housekeep(holding));
    removals.removed(live.finishedCompaction(holding));
    return worked;
  }

  @Override
  public void whenRemoved(long compaction, Consumer<Boolean> then) {
    removals.when(compaction, () -> live.finishedCompaction(holding), then);
  }

  /**
   * Rewrites the files without the removed rows. This can take long, and needs {@link
   * StoreSizes#mergeBytes} of free space.
   *
   * @param paced whether to leave most of the disk's speed to other work
   * @return false if the store was closed or replaced in the meantime
   * @throws dev.kelvin.store.model.NoSpaceException when the disk is full
   */
  public boolean reclaim(boolean paced) {
    return use(state -> state.database().reclaim(paced));
  }

  /** As {@link ReplacedVersions#after}. */
  public ReplacedVersions replacedAfter(long revision, long maxBytes) {
    return read(source -> ReplacedVersions.after(source, revision, maxBytes));
  }

  /** The bytes that events take in files, for each of their own. */
  public double compression() {
    return live.database().compression();
  }

  public StoreSizes sizes() {
    return use(state -> state.database().sizes());
  }

  /** As {@link dev.kelvin.store.rocks.Database#measure}. For one thread at a time. */
  public void measure() {
    use(
        state -> {
          state.database().measure();
          return null;
        });
  }

  @Override
  public long sizeOnDisk() {
    return sizes().totalBytes();
  }

  @Override
  public long sizeInUse() {
    return sizes().inUseBytes();
  }

  @Override
  public Snapshot checkpoint() {
    return checkpoint(false).snapshot();
  }

  private Checkpoints.Checked checkpoint(boolean withDigest) {
    return use(
        state ->
            Checkpoints.create(
                state, directory, withDigest ? Digests::statusOf : same -> same.meta().status()));
  }

  @Override
  public HistoryStatus digest() {
    return use(
        state -> {
          try (var source = state.indexedState()) {
            return Digests.statusOf(source);
          }
        });
  }

  @Override
  public Outcome digest(long keysRevision) {
    return use(
        state -> {
          try (var source = state.indexedState()) {
            if (keysRevision > source.revision()) {
              return new Outcome.Failed(ApiError.FUTURE_REVISION);
            }
            return keysRevision < GarbageCollector.begun(source.get(GarbageCollector.ROW))
                ? new Outcome.Failed(ApiError.CHANGES_GONE)
                : new Outcome.Done(Digests.statusOf(source, keysRevision));
          }
        });
  }

  /**
   * The {@link dev.kelvin.store.snapshot.FileCheck} for checkpoints. A damaged file is a {@link
   * #failure} of this store, which shares it.
   */
  public void verify(Path file) {
    try {
      Checkpoints.verify(file, live.database().path(), false);
    } catch (StoreException e) {
      throw failIfDamaged(e);
    }
  }

  /** Returns the table files of the database. Any of them can be deleted at any time. */
  public List<Path> tableFiles() {
    return use(
        state ->
            state.database().db().getLiveFilesMetaData().stream()
                .map(file -> Path.of(file.path(), file.fileName()))
                .toList());
  }

  /** As {@link #verify}, but past the system's cache, which can hide what the disk holds. */
  public void verifyOnDisk(Path file) {
    try {
      Checkpoints.verify(file, live.database().path(), true);
    } catch (StoreException e) {
      if (e.isDamage()) {
        throw failIfDamaged(e);
      }
      // Not every file system has direct reads.
      verify(file);
    }
  }

  /** Other failures to read a checkpoint do not concern this store: it may just be deleted. */
  private StoreException failIfDamaged(StoreException e) {
    if (e.isDamage()) {
      failure = e;
    }
    return e;
  }

  @Override
  public void discard(Snapshot snapshot) {
    directory.discard(snapshot.path());
  }

  @Override
  public SnapshotExport export(SnapshotExport.Format format, long savedAt, String writer) {
    try {
      return exports.create(format, savedAt, writer);
    } catch (StoreException e) {
      throw failIfDamaged(e);
    }
  }

  @Override
  public void install(Snapshot snapshot) {
    var next = Checkpoints.open(directory.env(), snapshot, config, meter);
    var old = live;
    try {
      directory.adopt(snapshot.path());
    } catch (UncheckedIOException e) {
      next.close();
      throw new BadSnapshotException("the snapshot cannot be made the live database", e);
    }
    next.database().inlineValues().allow(inlining);
    live = next;
    changeListener.changed(null, next.meta().revision());
    leaseListener.replaced();
    removals.removed(live.finishedCompaction(holding));
    old.close();
    try {
      directory.discard(old.database().path());
    } catch (UncheckedIOException e) {
      // The installation is complete. The next start deletes what is left of the old database.
      return;
    }
  }

  @Override
  public boolean awaitsLog() {
    return directory.awaitsLog();
  }

  @Override
  public void logFollows() {
    directory.logFollows();
  }

  /**
   * Returns the exception with which the database failed, in any thread. A reader that finds a
   * damaged file gets only an error, but the node must not continue with such a store.
   */
  public Optional<StoreException> failure() {
    return Optional.ofNullable(failure);
  }

  private <T> T read(Function<DatabaseSource, T> work) {
    return use(
        state -> {
          try (var source = DatabaseSource.snapshot(state.database())) {
            return work.apply(source);
          }
        });
  }

  /** Runs work on the current database, which stays open meanwhile. */
  private <T> T use(Function<OpenStore, T> work) {
    while (true) {
      var state = live;
      if (state.database().acquire()) {
        try {
          return work.apply(state);
        } catch (RangeCursor.GoneException e) {
          // A snapshot has replaced the state, so the new one is read, or the store is closed.
        } catch (StoreException e) {
          failure = e;
          throw e;
        } finally {
          state.database().release();
        }
      }
      if (closed) {
        throw new IllegalStateException("the store is closed");
      }
      Thread.onSpinWait();
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      live.close();
      removals.close();
      exports.close();
    }
  }
}
