package dev.kelvin.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.auth.AuthChanges;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmResponse;
import dev.kelvin.proto.etcdserverpb.CompactionResponse;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.HashKVResponse;
import dev.kelvin.proto.etcdserverpb.HashResponse;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantResponse;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.request.Description;
import dev.kelvin.store.Reader;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangesRead;
import dev.kelvin.store.model.CompactedChanges;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseKeys;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.ReadBudget;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.store.tenant.Tenants;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A store in memory. A range finds single keys only, and nothing is kept of earlier revisions. It
 * applies everything, whoever asks for it.
 */
public final class FakeStore implements Reader {
  /** Whether reads need the disk. */
  public volatile boolean cold;

  /** Whether reads throw. */
  public volatile boolean broken;

  /** Runs during each read that needs the disk. */
  public volatile Runnable reading = () -> {};

  /** Runs during each hash of the keys, and each long measurement of a range. */
  public volatile Runnable hashing = () -> {};

  /** Bytes. */
  public volatile long sizeInUse = 1024;

  public volatile long compactRevision;

  public volatile AuthState auth = AuthState.NONE;

  /** The last callback that waits for a removal. */
  public volatile Consumer<Boolean> removal;

  public final List<Alarm> alarms = new CopyOnWriteArrayList<>();

  private final AtomicLong revision = new AtomicLong(1);
  private final Map<ByteString, KeyValue> data = new ConcurrentHashMap<>();
  private final Map<Long, Lease> leases = new ConcurrentHashMap<>();
  private final Map<Long, List<ByteString>> leaseKeys = new ConcurrentHashMap<>();

  /** Applies a request of a client. */
  public Outcome apply(CommandKind kind, byte[] payload) {
    try {
      return switch (kind) {
        case PUT -> put(PutRequest.parseFrom(payload));
        case DELETE_RANGE -> {
          boolean was = data.remove(DeleteRangeRequest.parseFrom(payload).getKey()) != null;
          long at = was ? revision.incrementAndGet() : revision.get();
          yield new Outcome.Done(
              DeleteRangeResponse.newBuilder().setHeader(at(at)).setDeleted(was ? 1 : 0).build());
        }
        case TXN ->
            new Outcome.Done(TxnResponse.newBuilder().setHeader(at(revision.get())).build());
        case COMPACT ->
            new Outcome.Done(CompactionResponse.newBuilder().setHeader(at(revision.get())).build());
        case LEASE_GRANT -> {
          var request = LeaseGrantRequest.parseFrom(payload);
          grantLease(request.getID(), request.getTTL(), List.of());
          yield new Outcome.Done(
              LeaseGrantResponse.newBuilder()
                  .setHeader(at(revision.get()))
                  .setID(request.getID())
                  .setTTL(request.getTTL())
                  .build());
        }
        case LEASE_REVOKE ->
            leases.remove(LeaseRevokeRequest.parseFrom(payload).getID()) == null
                ? new Outcome.Failed(ApiError.LEASE_NOT_FOUND)
                : new Outcome.Done(
                    LeaseRevokeResponse.newBuilder().setHeader(at(revision.get())).build());
        case ALARM -> alarm(AlarmRequest.parseFrom(payload));
        case TIMED_PUT -> put(PutRequest.parseFrom(Arrays.copyOfRange(payload, 8, payload.length)));
        case AUTH -> {
          var result = AuthChanges.apply(auth, AuthCommand.parseFrom(payload));
          auth = result.state();
          yield result.refusal() == null
              ? new Outcome.AuthDone(revision.get())
              : new Outcome.Failed(result.refusal());
        }
        case MEMBER,
            FORMAT,
            MARK,
            HOLD,
            REPLAY,
            TENANT,
            STANDBY,
            INSTALL,
            SKIP_REVISIONS,
            UNDO_PIN,
            LEASE_EXPIRE,
            LEASE_CHECKPOINT ->
            throw new IllegalArgumentException("not a request of a client");
      };
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  private Outcome put(PutRequest request) {
    long at = revision.incrementAndGet();
    data.merge(
        request.getKey(),
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getValue())
            .setCreateRevision(at)
            .setModRevision(at)
            .setVersion(1)
            .build(),
        (old, now) ->
            now.toBuilder()
                .setCreateRevision(old.getCreateRevision())
                .setVersion(old.getVersion() + 1)
                .build());
    return new Outcome.PutDone(at);
  }

  private Outcome alarm(AlarmRequest request) {
    var alarm = new Alarm(request.getMemberID(), request.getAlarmValue());
    if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE) {
      alarms.add(alarm);
    } else {
      alarms.remove(alarm);
    }
    return new Outcome.Done(
        AlarmResponse.newBuilder()
            .setHeader(at(revision.get()))
            .addAlarms(alarm.toMember())
            .build());
  }

  private static ResponseHeader at(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  private void breakIfBroken() {
    if (broken) {
      throw new IllegalStateException("broken by the test");
    }
  }

  @Override
  public Outcome txn(TxnRequest request) {
    reading.run();
    return new Outcome.Done(TxnResponse.newBuilder().setHeader(at(revision.get())).build());
  }

  @Override
  public Outcome txn(TxnRequest request, ReadBudget budget) {
    return null;
  }

  @Override
  public Outcome lookup(RangeRequest request) {
    var found = range(request);
    return cold ? null : found;
  }

  private Outcome.Done range(RangeRequest request) {
    breakIfBroken();
    var response = RangeResponse.newBuilder().setHeader(at(revision.get()));
    var kv = data.get(request.getKey());
    if (kv != null) {
      response.addKvs(kv).setCount(1);
    }
    return new Outcome.Done(response.build());
  }

  @Override
  public RangeCursor cursor(RangeRequest request, long pageBytes) {
    reading.run();
    var found = range(request);
    return new RangeCursor() {
      @Override
      public Progress step(int keys) {
        return new Progress(true, false, found.response().getSerializedSize(), 0, 0);
      }

      @Override
      public Outcome outcome() {
        return found;
      }

      @Override
      public RangeResponse next(int bytes) {
        throw new UnsupportedOperationException("no response is long");
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public long length(RangeRequest request, long most, Effort effort) {
    if (effort != Effort.LONG) {
      return -1;
    }
    hashing.run();
    return 0;
  }

  @Override
  public Forecast forecast(Description write, long maxKeys) {
    return Forecast.NONE;
  }

  @Override
  public long longKeyBytes(boolean exact) {
    return 0;
  }

  @Override
  public long lengthInMemory(RangeRequest request) {
    return request.getRangeEnd().isEmpty() ? 0 : -1;
  }

  @Override
  public Outcome hash(HashKVRequest request) {
    breakIfBroken();
    hashing.run();
    return new Outcome.Done(
        HashKVResponse.newBuilder()
            .setHeader(at(revision.get()))
            .setHash(42)
            .setHashRevision(revision.get())
            .build());
  }

  @Override
  public Outcome hash() {
    return new Outcome.Done(
        HashResponse.newBuilder().setHeader(at(revision.get())).setHash(43).build());
  }

  @Override
  public void whenRemoved(long compaction, Consumer<Boolean> then) {
    removal = then;
  }

  @Override
  public ChangesRead changes(long from, int sub, ChangeVisitor visitor) {
    return new ChangesRead(0, RevisionSkips.NONE, revision(), revision());
  }

  @Override
  public CompactedChanges compactedChanges(CompactedChanges soFar, long maxBytes) {
    long before = compactRevision();
    return new CompactedChanges(
        soFar.keys(), before, before - 1, 0, 0, 0, List.of(), List.of(), RevisionSkips.NONE, null);
  }

  @Override
  public KeyValue previous(Change change) {
    return null;
  }

  /**
   * Grants a lease.
   *
   * @param keys null for a lease that ends before its keys are read
   */
  public void grantLease(long id, long ttl, List<ByteString> keys) {
    leases.put(id, new Lease(id, ttl, 0));
    if (keys != null) {
      leaseKeys.put(id, keys);
    }
  }

  @Override
  public Lease lease(long id) {
    return leases.get(id);
  }

  @Override
  public List<Lease> leases() {
    return List.copyOf(leases.values());
  }

  @Override
  public Tenants tenants() {
    return Tenants.NONE;
  }

  @Override
  public int leaseCount(String tenant) {
    return 0;
  }

  @Override
  public int leaseCount() {
    return leases.size();
  }

  @Override
  public OptionalLong keyCount() {
    return OptionalLong.of(data.size());
  }

  @Override
  public LeaseKeys leaseKeys(long id) {
    var keys = leaseKeys.get(id);
    return keys == null ? null : new LeaseKeys(leases.get(id), keys, revision());
  }

  @Override
  public int leasesWithin(List<Long> ids, KeyRanges keys) {
    return (int)
        ids.stream()
            .takeWhile(
                id -> leaseKeys.getOrDefault(id, List.of()).stream().allMatch(keys::contains))
            .count();
  }

  @Override
  public Provenance provenance() {
    return Provenance.getDefaultInstance();
  }

  @Override
  public AuthState auth() {
    return auth;
  }

  @Override
  public long leaseKeysLength(long id) {
    return leaseKeys.getOrDefault(id, List.of()).stream().mapToLong(ByteString::size).sum();
  }

  @Override
  public List<Alarm> alarms() {
    return alarms;
  }

  @Override
  public SnapshotExport export(SnapshotExport.Format format, long savedAt, String writer) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long revision() {
    return revision.get();
  }

  @Override
  public long compactRevision() {
    return compactRevision;
  }

  @Override
  public long sizeOnDisk() {
    return 4096;
  }

  @Override
  public long sizeInUse() {
    return sizeInUse;
  }

  @Override
  public JournalState journal() {
    return Journals.NONE;
  }

  @Override
  public Outcome digest(long keysRevision) {
    throw new UnsupportedOperationException();
  }

  @Override
  public HistoryStatus digest() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean holdsHistory() {
    return true;
  }

  @Override
  public long physicallyCompacted() {
    return 0;
  }

  @Override
  public HistoryStatus historyStatus() {
    throw new UnsupportedOperationException();
  }

  @Override
  public <T> T history(Function<Past, T> work) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Outcome catalog(Function<Catalog, Outcome> work) {
    throw new UnsupportedOperationException();
  }
}
