package dev.kelvin.store.apply;

import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.store.apply.WriteTxn.LargeCommandException;
import dev.kelvin.store.command.Command;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.AppliedTerms;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.LeaseListener;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.rocks.CompactedHistory;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.rocks.TermsRow;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.LeaseRows;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/**
 * Applies log entries to a database, many in one write. A command that changes more than one write
 * can hold is written separately, in three steps:
 *
 * <ol>
 *   <li>Its versions and events are written in parts ({@link StreamedWrite}). Readers do not see
 *       them yet.
 *   <li>One small write makes its revision the current one. From then on, readers see the changes.
 *       They read them from the history.
 *   <li>The rows of newest versions and of leases' keys are updated to that revision, in parts.
 * </ol>
 *
 * <p>After a crash in the first step, the entry is applied again. After a crash in the third step,
 * that step is repeated. The deletion of neighbouring keys needs no third step ({@link
 * StreamedWrite#indexAsRange}).
 */
final class LogApplier {
  /**
   * Size at which a write takes no further entry, and no further part of a large command. The
   * objects of larger writes would outlive a garbage collection, and their bytes would not stay in
   * the processor's cache.
   */
  private static final long MAX_PART_BYTES = 256 << 10;

  private record Answer(long request, Outcome outcome) {}

  private record MembershipEntry(long index, ClusterState cluster) {}

  private final OpenStore live;
  private final CachedDatabase database;
  private final LeaseTable leases;
  private final StoreMeter meter;
  private final CommandCodec codec;
  private final long writeBytes;
  private final long partBytes;
  private final RowBatch rows;

  /**
   * Held while a large command is written. The database then has rows that no copy of it may
   * contain.
   */
  private final ReentrantLock streaming = new ReentrantLock();

  /**
   * Whether the database has such rows. If the disk was full, this stays true until the command is
   * complete. Guarded by {@link #streaming}.
   */
  private boolean unfinished;

  private List<Entry> entries;
  private List<Command> commands;
  private StateMachine.Listener listener;
  private ChangeListener changeListener = ChangeListener.NOBODY;
  private LeaseListener leaseListener = LeaseListener.NOBODY;

  /**
   * @param leases all leases by ID; changed when a write is published
   */
  LogApplier(
      OpenStore live,
      CachedDatabase database,
      LeaseTable leases,
      StoreMeter meter,
      StoreConfig config) {
    this.live = live;
    this.database = database;
    this.leases = leases;
    this.meter = meter;
    codec = config.codec();
    writeBytes = config.writeBytes();
    partBytes = Math.min(writeBytes, MAX_PART_BYTES);
    rows = new RowBatch(database.events());
  }

  /** Removes or finishes what a crash interrupted. Must be called before any other method. */
  void recover() {
    if (live.meta().indexed()) {
      removeUnpublished();
    } else {
      index(null);
    }
  }

  void apply(
      List<Entry> entries,
      StateMachine.Listener listener,
      ChangeListener changeListener,
      LeaseListener leaseListener) {
    this.listener = listener;
    this.changeListener = changeListener;
    this.leaseListener = leaseListener;
    if (!live.meta().indexed()) {
      streaming.lock();
      try {
        // The disk was full when the last large command reached its third step.
        index(null);
      } finally {
        streaming.unlock();
      }
    }
    this.entries = entries;
    commands = decode();
    int next = 0;
    while (next < entries.size()) {
      int end = write(next);
      next = end > next ? end : stream(next);
    }
  }

  /**
   * Decodes all entries before any of them takes effect. An entry without a command becomes null.
   */
  private List<Command> decode() {
    long expected = live.meta().applied().index();
    var decoded = new ArrayList<Command>(entries.size());
    for (var entry : entries) {
      if (entry.index() != ++expected) {
        throw new IllegalStateException(
            "entry " + entry.index() + " comes where " + expected + " is due");
      }
      var command = entry.kind() == EntryKind.NOOP ? null : codec.decode(entry.data());
      if (command != null && command.kind() == CommandKind.MEMBER) {
        MemberChangeCodec.decode(command.payload().toByteArray());
      }
      decoded.add(command);
    }
    return decoded;
  }

  /**
   * Applies as many entries as one write can hold. Returns the number of the first entry that is
   * not applied. This is {@code first} if its command is too large for one write.
   */
  private int write(int first) {
    rows.clear();
    var before = live.meta();
    try (var base = DatabaseSource.latest(database, before)) {
      var batch = new LeaseBatch(base, leases, rows);
      var state = new Overlay(base, database, batch, rows, writeBytes);
      int next = first;
      try (var run = new Run(state, batch, base, rows, changeListener.wanted())) {
        try {
          while (next < entries.size() && rows.size() < partBytes) {
            run.carryOut(next);
            next++;
          }
        } catch (LargeCommandException e) {
          if (next == first) {
            return first;
          }
        }
        run.publish(next - 1, rows, true);
      }
      database.counts().split(state.created(), this::keyBehind);
      return next;
    }
  }

  private byte[] keyBehind(byte[] from, int steps) {
    try (var now = DatabaseSource.latest(database, live.meta())) {
      return now.keyBehind(from, steps);
    }
  }

  /** Applies one entry with a large command. Returns the number of the next entry. */
  private int stream(int number) {
    streaming.lock();
    try {
      if (unfinished) {
        // The disk was full when this entry was applied before. A transaction would read the rows
        // that are left of it as its own changes.
        removeUnpublished();
      }
      unfinished = true;
      rows.clear();
      var last = new RowBatch(database.events());
      var before = live.meta();
      try (var base = DatabaseSource.latest(database, before)) {
        var batch = new LeaseBatch(base, leases, last);
        try (var state = new StreamedWrite(database, before, batch, rows, partBytes);
            var run = new Run(state, batch, base, last, false)) {
          run.carryOut(number);
          state.flush();
          boolean indexed = state.revision() == before.revision() || state.indexAsRange(last);
          run.publish(number, last, indexed);
          if (indexed) {
            unfinished = false;
          } else {
            index(state.previousLeases());
          }
        }
      }
      return number + 1;
    } finally {
      streaming.unlock();
    }
  }

  /**
   * Runs work while no large command is being written.
   *
   * @throws NoSpaceException if a large command is unfinished because the disk is full
   */
  <T> T betweenLargeCommands(Supplier<T> work) {
    streaming.lock();
    try {
      if (unfinished) {
        throw new NoSpaceException("a large request waits for space on the disk");
      }
      return work.get();
    } finally {
      streaming.unlock();
    }
  }

  /** The commands of one write. */
  private final class Run implements AutoCloseable {
    private final WriteTxn state;
    private final LeaseBatch batch;
    private final TenantBatch tenants;
    private final Applier applier;
    private final List<Answer> answers = new ArrayList<>();

    /** Those that the listener has not got. */
    private final List<UnreadRanges> unread = new ArrayList<>();

    private final List<MembershipEntry> memberships = new ArrayList<>();
    private AppliedTerms terms = live.terms();

    Run(WriteTxn state, LeaseBatch batch, DatabaseSource base, RowBatch rows, boolean tell) {
      this.state = state;
      this.batch = batch;
      tenants = new TenantBatch(live.tenants(), state, base, rows);
      applier =
          new Applier(
              state,
              batch,
              tenants,
              base,
              rows,
              live.currentAlarms(),
              live.auth(),
              tell,
              this::later);
    }

    private UnreadRanges later() {
      unread.add(new UnreadRanges(database));
      return unread.getLast();
    }

    @Override
    public void close() {
      unread.forEach(UnreadRanges::close);
    }

    void carryOut(int number) {
      var entry = entries.get(number);
      terms = terms.with(entry, state.revision());
      var command = commands.get(number);
      if (command == null) {
        return;
      }
      boolean wanted = listener.waits(command.incarnation(), command.request());
      var outcome = applier.apply(command, entry.term(), wanted);
      if (wanted) {
        long request = command.request();
        var kept = outcome instanceof Outcome.Done done ? listener.charge(request, done) : outcome;
        answers.add(new Answer(request, kept));
      }
      if (entry.kind() == EntryKind.MEMBERSHIP) {
        memberships.add(new MembershipEntry(entry.index(), applier.cluster()));
      }
    }

    void publish(int number, RowBatch rows, boolean indexed) {
      var last = entries.get(number);
      var next =
          new Meta(
              new Position(last.index(), last.term()),
              state.revision(),
              state.compact(),
              applier.cluster(),
              indexed,
              applier.auth().used(),
              applier.journal());
      if (!state.compactions().isEmpty()) {
        var history = CompactedHistory.decode(database.get(CompactedHistory.ROW));
        for (var compaction : state.compactions()) {
          history = compaction.apply(history);
        }
        rows.put(CompactedHistory.ROW, history.encode());
      }
      if (terms != live.terms()) {
        rows.put(TermsRow.KEY, TermsRow.encode(terms, next.cluster().id()));
      }
      var usage = tenants.finish();
      live.publish(
          rows,
          next,
          applier.alarms(),
          applier.auth(),
          () -> {
            state.publish();
            batch.publish();
            usage.run();
            live.tenants(tenants.tenants());
            live.terms(terms);
          });
      meter.add(applier.counts());
      meter.add(batch.told());
      changeListener.changed(applier.revisions().told(), next.revision());
      tell(batch);
      for (var membership : memberships) {
        listener.membership(membership.index, membership.cluster);
      }
      unread.clear();
      for (var answer : answers) {
        listener.outcome(answer.request, answer.outcome);
      }
    }
  }

  private void tell(LeaseBatch batch) {
    if (!batch.told().isEmpty()) {
      leaseListener.changed(batch.told());
    }
  }

  /**
   * Updates the rows of newest versions and of leases' keys to the current revision.
   *
   * @param previousLeases returns the lease of the version that an event replaced; null to read it
   *     from the database
   */
  private void index(ToLongFunction<RowFormat.Event> previousLeases) {
    var meta = live.meta();
    try (var end = new Slice(RowFormat.event(meta.revision() + 1, 0));
        var options = new ReadOptions().setIterateUpperBound(end).setFillCache(false);
        var events = database.db().newIterator(database.events(), options);
        var base = DatabaseSource.latest(database, meta)) {
      ToLongFunction<RowFormat.Event> leaseOf =
          previousLeases == null ? new LeaseRows(base)::previousLease : previousLeases;
      events.seek(RowFormat.event(meta.revision(), 0));
      while (events.isValid()) {
        rows.clear();
        var batch = new LeaseBatch(base, leases, rows);
        for (; events.isValid() && rows.size() < partBytes; events.next()) {
          var event = RowFormat.event(events.key(), events.value());
          var version = event.version();
          if (version.deleted()) {
            rows.delete(RowFormat.now(event.key()));
          } else {
            rows.put(RowFormat.now(event.key()), database.inlineValues().row(version));
          }
          batch.move(event.key(), leaseOf.applyAsLong(event), version.lease());
        }
        batch.settle();
        database.write(rows);
        batch.publish();
        meter.add(batch.told());
        tell(batch);
      }
      events.status();
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
    rows.clear();
    live.publish(rows, meta.withIndexed(true), live.currentAlarms(), live.auth(), () -> {});
    unfinished = false;
  }

  /** Removes what an unfinished large command wrote. Its entry is applied again later. */
  private void removeUnpublished() {
    try (var options = new ReadOptions().setFillCache(false);
        var events = database.db().newIterator(database.events(), options)) {
      events.seek(RowFormat.event(live.meta().revision() + 1, 0));
      while (events.isValid()) {
        rows.clear();
        for (; events.isValid() && rows.size() < partBytes; events.next()) {
          var row = events.value();
          var event = RowFormat.event(events.key(), row);
          var version = event.version();
          rows.delete(
              RowFormat.history(
                  RowFormat.historyPrefix(event.key()), version.mod(), version.sub()));
          rows.deleteEvent(events.key(), row.length);
        }
        database.write(rows);
      }
      events.status();
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }
}
