package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.raft.Entry;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.AppliedTerms;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseListener;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.ReadBudget;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.rocks.AuthRow;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.rocks.TermsRow;
import dev.kelvin.store.scan.BriefSource;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.LeaseRows;
import dev.kelvin.store.scan.RangeCount;
import dev.kelvin.store.scan.Source;
import dev.kelvin.store.scan.VersionCache;
import dev.kelvin.store.tenant.Account;
import dev.kelvin.store.tenant.Tenants;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;

/**
 * One open database, and everything that is kept in memory about it. Installing a snapshot replaces
 * the whole object.
 *
 * <p>Readers see a batch either completely or not at all: {@link #sequence} is odd while a batch is
 * written and its versions are published to the cache. A reader of one key that sees the same even
 * number before and after has read one state (a seqlock). After a few failed attempts it gives up,
 * and its caller takes a cursor.
 */
public final class OpenStore {
  private static final int TRIES = 4;
  private static final int HOUSEKEEPING_EVENTS = 1000;

  private final CachedDatabase database;
  private final VersionCache cache;
  private final LogApplier applier;
  private final StoreMeter meter;
  private final GarbageCollector housekeeping;

  /** All leases. The applying thread changes them when it publishes a batch. */
  private final LeaseTable leases = new LeaseTable();

  private final Reservation leaseMemory;

  /** For versions that were replaced. They are seldom read again. */
  private final ReadOptions once = new ReadOptions().setFillCache(false);

  private final ReadOptions memory = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);

  /** Held while the cache changes, and when the publication of a batch begins. */
  private final ReentrantLock publishing = new ReentrantLock();

  private final ReentrantLock tidying = new ReentrantLock();
  private volatile long sequence;
  private volatile Meta meta;
  private volatile long exposedIndex;
  private volatile Alarms alarms;
  private volatile AuthState auth;
  private volatile Tenants tenants;
  private volatile AppliedTerms terms;

  /** Null unless the database is being copied. */
  private volatile PinnedStates copied;

  /** Takes over the database. Closes it if this fails. */
  public OpenStore(CachedDatabase database, StoreConfig config, StoreMeter meter) {
    this.database = database;
    this.meter = meter;
    cache = database.versions();
    leaseMemory = config.memory().pool(Pool.LEASES).reserve();
    applier = new LogApplier(this, database, leases, meter, config);
    try {
      meta = Meta.decode(database.get(Meta.ROW));
      alarms = Alarms.decode(database.get(Alarms.ROW));
      terms = TermsRow.decode(database.get(TermsRow.KEY), meta);
      auth = AuthRow.decode(database.get(AuthRow.KEY));
      housekeeping =
          new GarbageCollector(database, HOUSEKEEPING_EVENTS, config.deletedRangeBytes(), meter);
      var removal = database.get(GarbageCollector.ROW);
      if (removal != null) {
        database.compactEarly(GarbageCollector.begun(removal));
      }
      try (var rows = DatabaseSource.latest(database, meta)) {
        new LeaseRows(rows).leases(lease -> leases.set(lease.id(), lease));
        tenants = new Tenants(rows.tenants().stream().map(Account::new).toList());
      }
      applier.recover();
      countLeases();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  public CachedDatabase database() {
    return database;
  }

  public Meta meta() {
    return meta;
  }

  /** As {@link StateMachine#exposedIndex}. */
  public long exposedIndex() {
    return Math.max(exposedIndex, meta.applied().index());
  }

  public Position durable() {
    return database.durableMeta().applied();
  }

  public Lease lease(long id) {
    return leases.get(id);
  }

  public List<Alarm> alarms() {
    return alarms.list();
  }

  public int leaseCount() {
    return leases.size();
  }

  public int leaseCount(String tenant) {
    return leases.sizeOf(tenant);
  }

  public Tenants tenants() {
    return tenants;
  }

  /** Called while a batch is published. */
  void tenants(Tenants next) {
    tenants = next;
  }

  public AppliedTerms terms() {
    return terms;
  }

  /** Called while a batch is published. */
  void terms(AppliedTerms next) {
    terms = next;
  }

  public List<Lease> leases() {
    return leases.all();
  }

  public void apply(
      List<Entry> entries,
      StateMachine.Listener listener,
      ChangeListener changeListener,
      LeaseListener leaseListener) {
    if (!entries.isEmpty() || !meta.indexed()) {
      applier.apply(entries, listener, changeListener, leaseListener);
      countLeases();
    }
  }

  private void countLeases() {
    leaseMemory.resize((long) Lease.HEAP_BYTES * leases.size());
  }

  /**
   * Copies the database at a time when no large command is being written, and while other entries
   * are applied.
   *
   * @param work makes the copy, and returns its state row
   * @return the state of the copy as this database has it, which the caller must close; empty if
   *     the database was in no such state meanwhile
   */
  public Optional<DatabaseSource> copy(Supplier<Meta> work) {
    return applier.betweenLargeCommands(
        () -> {
          // A checkpoint of RocksDB 11.8.1 can lack the newest memtable if a flush is under way.
          database.flush();
          try (var states = new PinnedStates(database)) {
            copied = states;
            states.pin();
            var found = work.get();
            states.pin();
            return states.take(found);
          } finally {
            copied = null;
          }
        });
  }

  /** Returns the current state, with all its rows indexed. The caller must close it. */
  public DatabaseSource indexedState() {
    return applier.betweenLargeCommands(() -> DatabaseSource.snapshot(database));
  }

  Alarms currentAlarms() {
    return alarms;
  }

  public AuthState auth() {
    return auth;
  }

  /**
   * Writes rows and makes them visible to all readers.
   *
   * @param memory updates what is kept in memory
   */
  void publish(RowBatch rows, Meta next, Alarms nextAlarms, AuthState nextAuth, Runnable memory) {
    rows.put(Meta.ROW, next.encode());
    if (nextAlarms != alarms) {
      rows.put(Alarms.ROW, nextAlarms.encode());
    }
    if (nextAuth != auth) {
      rows.put(AuthRow.KEY, nextAuth.encode());
    }
    var states = copied;
    if (states != null) {
      states.pin();
    }
    exposedIndex = next.applied().index();
    long even = sequence;
    publishing.lock();
    try {
      sequence = even + 1;
    } finally {
      publishing.unlock();
    }
    // After any other failed write the number stays odd: the state is unknown and the node must
    // stop.
    try {
      database.write(rows);
    } catch (NoSpaceException e) {
      sequence = even + 2;
      throw e;
    }
    publishing.lock();
    try {
      memory.run();
      alarms = nextAlarms;
      auth = nextAuth;
      meta = next;
      sequence = even + 2;
    } finally {
      publishing.unlock();
    }
  }

  /** As {@link dev.kelvin.store.Reader#lookup}. */
  public Outcome lookup(RangeRequest request) {
    if (request.getRevision() > 0) {
      return null;
    }
    if (!Ranges.single(request.getRangeEnd())) {
      var budget = ReadBudget.EVENT_LOOP;
      return briefly(
          budget,
          state -> {
            var found = Ranges.answer(state, request, state.revision(), budget.responseBytes());
            return found == null ? null : new Outcome.Done(found);
          });
    }
    for (int i = 0; i < TRIES; i++) {
      long before = sequence;
      if ((before & 1) != 0) {
        Thread.onSpinWait();
        continue;
      }
      var now = meta;
      var found = now.indexed() ? find(request.getKey(), before, true) : null;
      if (found == null) {
        return null;
      }
      if (sequence == before) {
        return new Outcome.Done(single(request, now, found));
      }
    }
    return null;
  }

  /** As {@link BriefSource#read}. */
  public Outcome briefly(ReadBudget budget, Function<Source, Outcome> work) {
    long before = sequence;
    var now = meta;
    return BriefSource.read(
        database, () -> (before & 1) == 0 && sequence == before ? now : null, budget, work);
  }

  /** As {@link dev.kelvin.store.Reader#lengthInMemory}. */
  public long lengthInMemory(RangeRequest request) {
    // The sequence must be read before the state. If a large command were published in between, the
    // cache could keep a version that this command has replaced.
    long before = sequence;
    boolean single = Ranges.single(request.getRangeEnd()) && request.getRevision() <= 0;
    var found = single && meta.indexed() ? find(request.getKey(), before, false) : null;
    if (found == null) {
      return -1;
    }
    return found.deleted() ? 0 : request.getKey().size() + found.valueBytes();
  }

  /**
   * Returns the newest version of a key, or a tombstone if the key does not exist. Returns null if
   * the version is not in memory, or if a batch came in between.
   */
  private Version find(ByteString key, long at, boolean withValue) {
    var known = cache.get(key);
    if (known != null) {
      return known;
    }
    Version found;
    try {
      var row = database.db().get(memory, RowFormat.now(key));
      found = row == null ? Version.tombstone(0, 0) : database.inlineValues().read(row);
      if (found.value() == null) {
        if (!withValue && found.valueBytes() >= 0) {
          return found;
        }
        var eventKey = RowFormat.event(found.mod(), found.sub());
        var event = database.db().get(database.events(), memory, eventKey);
        if (event == null) {
          // A batch was written between the two reads, and housekeeping then removed the event.
          return null;
        }
        found = RowFormat.event(eventKey, event).version();
      }
    } catch (RocksDBException e) {
      if (Database.isIncomplete(e)) {
        return null;
      }
      throw new StoreException(e);
    }
    if (publishing.tryLock()) {
      try {
        if (sequence == at) {
          var version = found;
          cache.change(() -> cache.putMissed(key, version));
        }
      } finally {
        publishing.unlock();
      }
    }
    return found;
  }

  private static RangeResponse single(RangeRequest request, Meta now, Version version) {
    var response = RangeResponse.newBuilder().setHeader(Applier.header(now.revision()));
    if (version.deleted()) {
      return response.build();
    }
    response.setCount(1);
    if (!request.getCountOnly() && Ranges.passes(request, version)) {
      var kv = version.toKeyValue(request.getKey());
      response.addKvs(request.getKeysOnly() ? kv.toBuilder().clearValue().build() : kv);
    }
    return response.build();
  }

  /** Returns the event at a position, or null if there is none or a compaction removed it. */
  public RowFormat.Event event(long mod, int sub) {
    if (mod == 0) {
      return null;
    }
    try {
      var key = RowFormat.event(mod, sub);
      var row = database.db().get(database.events(), once, key);
      return row == null ? null : RowFormat.event(key, row);
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /** Returns the revision up to which compacted rows may be removed now. */
  private long removable(Meta meta, boolean holding) {
    long early = database.asRead(meta).compact();
    if (early > meta.compact()) {
      // The holds of a store that lags so far are out of date.
      return early;
    }
    long unpinned = Math.min(meta.compact(), Journals.undoRevision(meta.journal()));
    return holding ? Math.min(unpinned, Journals.heldRevision(meta.journal())) : unpinned;
  }

  /** Returns the last compaction of which nothing is left but what backups and undos hold. */
  public long finishedCompaction(boolean holding) {
    var now = meta;
    long done = housekeeping.done();
    return done < removable(now, holding) ? done : Math.max(done, now.compact());
  }

  public boolean hasHousekeeping(boolean holding) {
    return housekeeping.done() < removable(meta, holding)
        || countsDue()
        || database.flushDue()
        || database.inlineValues().due();
  }

  public boolean housekeep(boolean holding) {
    if (!tidying.tryLock()) {
      return hasHousekeeping(holding);
    }
    try {
      if (database.flushDue()) {
        database.flush();
      }
      countKeys();
      long compact = removable(meta, holding);
      if (housekeeping.done() < compact) {
        housekeeping.piece(compact);
      } else if (database.inlineValues().due()) {
        database.inlineValues().piece();
      } else {
        return false;
      }
      return true;
    } finally {
      tidying.unlock();
    }
  }

  /**
   * Returns whether keys have to be counted now. This is not possible while a batch is being
   * written. It is also not possible while a large command is being indexed, because the rows to
   * count are then out of date.
   */
  private boolean countsDue() {
    return (sequence & 1) == 0 && meta.indexed() && database.counts().due();
  }

  /** Counts the next piece of the keys if that is due. */
  private void countKeys() {
    DatabaseSource now;
    byte[] first;
    publishing.lock();
    try {
      if (!countsDue()) {
        return;
      }
      now = DatabaseSource.snapshot(database);
      first = database.counts().begin(meta.revision());
    } finally {
      publishing.unlock();
    }
    try (now) {
      RangeCount.piece(now, first, database.counts());
    }
  }

  /** As {@link GarbageCollector#shortenNames}. */
  public void shortenDeletedNames() {
    tidying.lock();
    try {
      housekeeping.shortenNames();
    } finally {
      tidying.unlock();
    }
  }

  public long physicallyCompacted() {
    return housekeeping.done();
  }

  /** Waits until nobody uses the database, then closes it. */
  public void close() {
    leaseMemory.close();
    database.retire();
    once.close();
    memory.close();
  }
}
