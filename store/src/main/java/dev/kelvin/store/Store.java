package dev.kelvin.store;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntrySource;
import dev.kelvin.store.apply.OpenStore;
import dev.kelvin.store.command.AuthEntry;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.LoggedUsers;
import dev.kelvin.store.model.AppliedTerms;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.LeaseListener;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreDirectory;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.snapshot.Checkpoints;
import dev.kelvin.store.snapshot.Exports;
import dev.kelvin.store.snapshot.Installation;
import dev.kelvin.store.snapshot.SnapshotExport;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * etcd's multi-version key-value model on RocksDB. RocksDB's own write-ahead log is off. After a
 * crash, the lost changes are applied again from the Raft log, beginning after {@link #durable}.
 *
 * <p>A write that finds no space on the disk throws {@link dev.kelvin.store.model.NoSpaceException}
 * and can be repeated. Every other failure of the database throws {@link StoreException}. Then the
 * store must be closed.
 */
public final class Store extends StoreReader implements StateMachine {
  private final StoreDirectory directory;
  private final StoreConfig config;
  private volatile boolean holding = true;
  private final RemovalWaiters removals = new RemovalWaiters();
  private volatile ChangeListener changeListener = ChangeListener.NOBODY;
  private volatile LeaseListener leaseListener = LeaseListener.NOBODY;
  private volatile Consumer<ByteString> secretListener = _ -> {};
  private volatile LoggedUsers loggedUsers;
  private final StoreFiles files = new StoreFiles(live);
  private final Exports exports = new Exports(this::checkpoint, this::discard, files::verify);

  private Store(StoreDirectory directory, StoreConfig config) {
    super(directory, config);
    this.directory = directory;
    this.config = config;
  }

  /**
   * @throws dev.kelvin.store.model.UnknownFormatException if a later version wrote the store
   */
  public static Store open(StoreDirectory directory, StoreConfig config) {
    return new Store(directory, config);
  }

  public StoreFiles files() {
    return files;
  }

  @Override
  public Position applied() {
    return live.open.meta().applied();
  }

  @Override
  public AppliedTerms terms() {
    return live.open.terms();
  }

  @Override
  public long exposedIndex() {
    return live.open.exposedIndex();
  }

  @Override
  public Position durable() {
    return live.use(OpenStore::durable);
  }

  @Override
  public ClusterState cluster() {
    return live.open.meta().cluster();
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
    live.use(
        state -> {
          state.apply(entries, listener, changeListener, leaseListener);
          return null;
        });
  }

  /** Gives a standby the data of a snapshot file. Returns false if the entry is to be refused. */
  private boolean replaceData(Entry entry, Listener listener) {
    var command = config.codec().decode(entry.data());
    var position = new Position(entry.index(), entry.term());
    var prepared =
        live.use(state -> Installation.prepare(state, command, position, directory, config));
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

  /**
   * Returns the counts since this object was created. The installation of a snapshot does not reset
   * them.
   */
  public StoreMeter meter() {
    return meter;
  }

  @Override
  public boolean holdsHistory() {
    return holding;
  }

  /** Sets whether this member keeps compacted events for backups. */
  public void holdHistory(boolean hold) {
    holding = hold;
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
    loggedUsers = LoggedUsers.find(log, applied(), live.open.auth()).orElse(null);
  }

  @Override
  public AuthState auth() {
    var logged = loggedUsers;
    return logged != null && logged.isAheadOf(applied()) ? logged.users() : live.open.auth();
  }

  @Override
  public long unflushedBytes() {
    return files.sizes().unflushedBytes();
  }

  @Override
  public void flush() {
    live.use(
        state -> {
          state.database().flush();
          return null;
        });
  }

  @Override
  public boolean hasHousekeeping() {
    return live.open.hasHousekeeping(holding);
  }

  @Override
  public boolean housekeep() {
    boolean worked = live.use(state -> state.housekeep(holding));
    removals.removed(live.open.finishedCompaction(holding));
    return worked;
  }

  @Override
  public void whenRemoved(long compaction, Consumer<Boolean> then) {
    removals.when(compaction, () -> live.open.finishedCompaction(holding), then);
  }

  @Override
  public long sizeOnDisk() {
    return files.sizes().totalBytes();
  }

  @Override
  public long sizeInUse() {
    return files.sizes().inUseBytes();
  }

  @Override
  public Snapshot checkpoint() {
    return checkpoint(false).snapshot();
  }

  private Checkpoints.Checked checkpoint(boolean withDigest) {
    return live.use(
        state ->
            Checkpoints.create(
                state, directory, withDigest ? Digests::statusOf : same -> same.meta().status()));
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
      throw live.failIfDamaged(e);
    }
  }

  @Override
  public void install(Snapshot snapshot) {
    var next = Checkpoints.open(directory.env(), snapshot, config, meter);
    var old = live.open;
    try {
      directory.adopt(snapshot.path());
    } catch (UncheckedIOException e) {
      next.close();
      throw new BadSnapshotException("the snapshot cannot be made the live database", e);
    }
    next.database().inlineValues().allow(files.inlinesValues());
    live.open = next;
    changeListener.changed(null, next.meta().revision());
    leaseListener.replaced();
    removals.removed(live.open.finishedCompaction(holding));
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
    return Optional.ofNullable(live.failure);
  }

  @Override
  public synchronized void close() {
    if (!live.closed) {
      live.closed = true;
      live.open.close();
      removals.close();
      exports.close();
    }
  }
}
