package dev.kelvin.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.auth.Principal;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.journal.UndoPinCommand;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.LeaseCommand;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Feeds commands to a store as the replica would, and hears what it answers. */
public final class Feed implements StateMachine.Listener {
  /** Of all entries. */
  public static final long TERM = 1;

  public static final long INCARNATION = 77;

  public final Store store;
  public final Map<Long, Outcome> outcomes = new HashMap<>();
  final List<ClusterState> memberships = new ArrayList<>();

  /** Gets the entries after they are applied. */
  Consumer<List<Entry>> follower = _ -> {};

  private final List<Entry> pending = new ArrayList<>();

  /** Whether ranges that the store has left for another thread are read when they are told. */
  boolean readsAtOnce = true;

  /** Makes the next requests. */
  Principal client = Principal.NOBODY;

  private long index;

  public Feed(Store store) {
    this.store = store;
    index = store.applied().index();
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  public static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }

  public static PutRequest put(String key, String value, long lease) {
    return put(key, value).toBuilder().setLease(lease).build();
  }

  public static LeaseGrantRequest grant(long lease, long ttl) {
    return LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttl).build();
  }

  public static LeaseRevokeRequest revoke(long lease) {
    return LeaseRevokeRequest.newBuilder().setID(lease).build();
  }

  public static RangeRequest range(String key, String end) {
    return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build();
  }

  public static DeleteRangeRequest delete(String key, String end) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build();
  }

  public static CompactionRequest compaction(long revision) {
    return CompactionRequest.newBuilder().setRevision(revision).build();
  }

  public long add(CommandKind kind, byte[] payload) {
    index++;
    var entryKind =
        kind == CommandKind.MEMBER && MemberChangeCodec.decode(payload).changesMembership()
            ? EntryKind.MEMBERSHIP
            : EntryKind.COMMAND;
    pending.add(
        new Entry(
            index,
            TERM,
            entryKind,
            CommandCodec.standard().encode(kind, 1, INCARNATION, index, client, payload)));
    return index;
  }

  public long add(MessageLite request) {
    var kind =
        switch (request) {
          case PutRequest _ -> CommandKind.PUT;
          case DeleteRangeRequest _ -> CommandKind.DELETE_RANGE;
          case TxnRequest _ -> CommandKind.TXN;
          case CompactionRequest _ -> CommandKind.COMPACT;
          case LeaseGrantRequest _ -> CommandKind.LEASE_GRANT;
          case LeaseRevokeRequest _ -> CommandKind.LEASE_REVOKE;
          case AlarmRequest _ -> CommandKind.ALARM;
          case AuthCommand _ -> CommandKind.AUTH;
          case SwitchFormatRequest _ -> CommandKind.FORMAT;
          case TenantCommand _ -> CommandKind.TENANT;
          case Mark _ -> CommandKind.MARK;
          case HoldRequest _ -> CommandKind.HOLD;
          case UndoPinCommand _ -> CommandKind.UNDO_PIN;
          case ReplayRequest _ -> CommandKind.REPLAY;
          default -> throw new IllegalArgumentException(request.getClass().getName());
        };
    return add(kind, request.toByteArray());
  }

  long add(LeaseCommand command) {
    var kind =
        switch (command) {
          case LeaseCommand.Expire _ -> CommandKind.LEASE_EXPIRE;
          case LeaseCommand.Checkpoint _ -> CommandKind.LEASE_CHECKPOINT;
        };
    return add(kind, command.encode());
  }

  public List<Entry> apply() {
    var entries = List.copyOf(pending);
    store.apply(entries, this);
    follower.accept(entries);
    pending.clear();
    return entries;
  }

  public Outcome run(CommandKind kind, byte[] payload) {
    long request = add(kind, payload);
    apply();
    return outcomes.get(request);
  }

  public Outcome run(MessageLite request) {
    long request1 = add(request);
    apply();
    return outcomes.get(request1);
  }

  public Outcome run(LeaseCommand command) {
    long request = add(command);
    apply();
    return outcomes.get(request);
  }

  public Outcome run(MemberChange change) {
    long request = add(CommandKind.MEMBER, MemberChangeCodec.encode(change));
    apply();
    return outcomes.get(request);
  }

  public RangeResponse read(RangeRequest request) {
    return (RangeResponse) ((Outcome.Done) Cursors.range(store, request)).response();
  }

  @Override
  public boolean waits(long incarnation, long request) {
    return incarnation == INCARNATION;
  }

  @Override
  public void outcome(long request, Outcome outcome) {
    outcomes.put(
        request, outcome instanceof Outcome.Unread unread && readsAtOnce ? unread.read() : outcome);
  }

  @Override
  public void membership(long at, ClusterState cluster) {
    memberships.add(cluster);
  }
}
