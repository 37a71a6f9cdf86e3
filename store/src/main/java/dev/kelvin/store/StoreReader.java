package dev.kelvin.store;

import com.google.protobuf.CodedOutputStream;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.request.Description;
import dev.kelvin.store.apply.OpenStore;
import dev.kelvin.store.apply.ReadOnlyTxn;
import dev.kelvin.store.catalog.CatalogRows;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangesRead;
import dev.kelvin.store.model.CompactedChanges;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseKeys;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.ReadBudget;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.read.DatabaseCursor;
import dev.kelvin.store.read.Forecasts;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.ProvenanceRow;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreDirectory;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.CompactedScan;
import dev.kelvin.store.scan.JournalRows;
import dev.kelvin.store.scan.LeaseRows;
import dev.kelvin.store.scan.RangeCount;
import dev.kelvin.store.tenant.Tenants;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.rocksdb.RocksDBException;

/** The reads of a {@link Store} that need only its database. */
public abstract sealed class StoreReader implements Reader permits Store {
  final StoreMeter meter = new StoreMeter();
  final LiveStore live;

  StoreReader(StoreDirectory directory, StoreConfig config) {
    try {
      var database = new CachedDatabase(directory.env(), directory.live(), config, true);
      live = new LiveStore(new OpenStore(database, config, meter));
    } catch (RocksDBException e) {
      throw StoreException.opening(e);
    }
  }

  @Override
  public long revision() {
    return live.open.meta().revision();
  }

  @Override
  public long compactRevision() {
    return Math.max(0, live.open.meta().compact());
  }

  @Override
  public long physicallyCompacted() {
    return live.open.physicallyCompacted();
  }

  @Override
  public Outcome lookup(RangeRequest request) {
    var outcome = live.use(state -> state.lookup(request));
    if (outcome != null) {
      meter.range();
    }
    return outcome;
  }

  @Override
  public Outcome txn(TxnRequest request) {
    return live.use(state -> ReadOnlyTxn.run(state.database(), request, meter));
  }

  @Override
  public Outcome txn(TxnRequest request, ReadBudget budget) {
    return live.use(
        state ->
            state.briefly(
                budget,
                source -> ReadOnlyTxn.whole(source, request, budget.responseBytes(), meter)));
  }

  @Override
  public RangeCursor cursor(RangeRequest request, long pageBytes) {
    return live.use(state -> cursor(state, request, pageBytes));
  }

  private DatabaseCursor cursor(OpenStore state, RangeRequest request, long pageBytes) {
    return new DatabaseCursor(state.database(), request, pageBytes, meter, e -> live.failure = e);
  }

  @Override
  public long length(RangeRequest request, long most, Effort effort) {
    return live.use(
        state -> {
          try (var cursor = cursor(state, request, 0)) {
            return cursor.length(most, effort);
          }
        });
  }

  @Override
  public Forecast forecast(Description write, long maxKeys) {
    return live.read(source -> Forecasts.of(source, write, maxKeys));
  }

  @Override
  public long longKeyBytes(boolean exact) {
    return live.use(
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
    return live.use(state -> state.lengthInMemory(request));
  }

  @Override
  public Outcome hash() {
    return live.read(source -> new StateHash(source).hash());
  }

  @Override
  public Outcome hash(HashKVRequest request) {
    return live.read(source -> new StateHash(source).hashKv(request.getRevision()));
  }

  /** The answer to HashKV from cluster format 2 on. */
  Outcome keysHash(long revision) {
    return live.read(source -> new StateHash(source).hash(revision, false));
  }

  /** The hash that members compare. It includes the history, and is the same in all formats. */
  public Outcome historyHash(long revision) {
    return live.read(source -> StateHash.ofHistory(source, revision));
  }

  @Override
  public JournalState journal() {
    return live.open.meta().journal();
  }

  @Override
  public HistoryStatus historyStatus() {
    return live.open.meta().status();
  }

  @Override
  public <T> T history(Function<Past, T> work) {
    return live.read(source -> work.apply(new JournalRows(source)));
  }

  @Override
  public Outcome catalog(Function<Catalog, Outcome> work) {
    return live.read(source -> work.apply(new CatalogRows(source)));
  }

  @Override
  public Provenance provenance() {
    return live.read(source -> ProvenanceRow.decode(source.get(ProvenanceRow.KEY)));
  }

  @Override
  public Lease lease(long id) {
    return live.open.lease(id);
  }

  @Override
  public List<Lease> leases() {
    return live.open.leases();
  }

  @Override
  public int leaseCount() {
    return live.open.leaseCount();
  }

  @Override
  public int leaseCount(String tenant) {
    return live.open.leaseCount(tenant);
  }

  @Override
  public Tenants tenants() {
    return live.open.tenants();
  }

  @Override
  public OptionalLong keyCount() {
    return live.use(state -> RangeCount.all(state.database()));
  }

  @Override
  public List<Alarm> alarms() {
    return live.open.alarms();
  }

  @Override
  public int leasesWithin(List<Long> ids, KeyRanges keys) {
    return live.read(
        source -> {
          var rows = new LeaseRows(source);
          return (int) ids.stream().takeWhile(id -> rows.areWithin(id, keys)).count();
        });
  }

  @Override
  public LeaseKeys leaseKeys(long id) {
    return live.read(source -> new LeaseRows(source).withKeys(id));
  }

  @Override
  public long leaseKeysLength(long id) {
    return live.read(
        source -> {
          var length = new LongAdder();
          new LeaseRows(source)
              .keys(id, key -> length.add(CodedOutputStream.computeBytesSizeNoTag(key)));
          return length.sum();
        });
  }

  @Override
  public ChangesRead changes(long from, int sub, ChangeVisitor visitor) {
    return live.read(
        source ->
            source.changesUpToSkip(from, sub, change -> visitor.visit(change, source::previous)));
  }

  @Override
  public CompactedChanges compactedChanges(CompactedChanges soFar, long maxBytes) {
    return live.read(source -> new CompactedScan(source, soFar).step(soFar.position(), maxBytes));
  }

  @Override
  public KeyValue previous(Change change) {
    return live.use(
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
  public HistoryStatus digest() {
    return live.use(
        state -> {
          try (var source = state.indexedState()) {
            return Digests.statusOf(source);
          }
        });
  }

  @Override
  public Outcome digest(long keysRevision) {
    return live.use(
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
}
