package dev.kelvin.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.proto.console.ChangedRequest;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.ProclaimRequest;
import dev.kelvin.proto.v3electionpb.ResignRequest;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.UnlockRequest;
import dev.kelvin.request.Keys.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * What a request asks for. It shares its bytes with the request.
 *
 * @param keys those of both branches of a transaction, in the order of the request
 * @param target the users, roles, members or leases that it concerns, by the names of their fields
 */
@NullMarked
public record Description(
    Description.Kind kind, Right right, List<Keys> keys, Map<String, String> target) {
  /** What a request can change. */
  public enum Kind {
    /** Nothing. */
    READ,
    /** The keys that it names, or leases. */
    WRITE,
    /** A write that lasts until another client has finished. */
    CLAIM,
    /** Keys or their history, without naming them. */
    BLIND_WRITE,
    /** Users, roles, tenants or members. */
    ADMINISTRATION
  }

  private static final ByteString ONE = ByteString.EMPTY;

  /** A request that is not listed is for root. */
  public static Description of(MessageLite request) {
    return switch (request) {
      case RangeRequest _, PutRequest _, TxnRequest _, DeleteRangeRequest _ -> {
        var keys = new ArrayList<Keys>(request instanceof TxnRequest ? 4 : 1);
        add(request, false, keys);
        yield of(Right.KEYS, keys);
      }
      case LeaseKeepAliveRequest _ -> of(Right.LEASES, List.of());
      case LeaseLeasesRequest _, LeaseTimeToLiveRequest _ -> of(Right.USER, List.of());
      case LeaseGrantRequest _ -> new Description(Kind.WRITE, Right.LEASES, List.of(), Map.of());
      case LeaseRevokeRequest revoke ->
          of(Kind.BLIND_WRITE, Right.LEASES, "lease", "%016x".formatted(revoke.getID()));
      case CompactionRequest compaction ->
          of(Kind.BLIND_WRITE, Right.ROOT, "revision", Long.toString(compaction.getRevision()));
      case AuthUserGetRequest user -> of(Kind.READ, Right.SAME_USER, "user", user.getName());
      case AuthRoleGetRequest role -> of(Kind.READ, Right.SAME_ROLE, "role", role.getRole());
      case LockRequest lock -> claim(request, lock.getName());
      case CampaignRequest campaign -> claim(request, campaign.getName());
      case UnlockRequest unlock -> key(Action.DELETE, request, unlock.getKey());
      case ResignRequest resign -> key(Action.DELETE, request, resign.getLeader().getKey());
      case ProclaimRequest proclaim -> key(Action.PUT, request, proclaim.getLeader().getKey());
      case LeaderRequest leader -> prefix(Right.KEYS, Action.GET, request, leader.getName());
      case VersionsRequest versions -> key(Action.GET, request, versions.getKey());
      case EventsRequest events ->
          of(Right.KEYS, List.of(get(request, events.getKey(), events.getRangeEnd())));
      case FolderRequest folder -> prefix(Right.USER, Action.GET, request, folder.getPrefix());
      case UsageRequest usage -> prefix(Right.USER, Action.GET, request, usage.getPrefix());
      case ChangedRequest changed ->
          of(
              Right.USER,
              changed.getQuestionsList().stream()
                  .map(question -> get(question, question.getKey(), ONE))
                  .toList());
      case UndoRequest undo -> undo(undo);
      case SnapshotRequest _ -> prefix(Right.ROOT, Action.GET, request, ByteString.EMPTY);
      default -> Administration.describe(request);
    };
  }

  private static Description of(Right right, List<Keys> keys) {
    var kind = Kind.READ;
    for (var some : keys) {
      kind = some.isWrite() ? Kind.WRITE : kind;
    }
    return new Description(kind, right, keys, Map.of());
  }

  private static Description of(Kind kind, Right right, String field, String name) {
    return new Description(kind, right, List.of(), Map.of(field, name));
  }

  private static Keys get(MessageLite request, ByteString key, ByteString end) {
    return new Keys(Action.GET, key, end, false, request);
  }

  private static Description key(Action action, MessageLite request, ByteString key) {
    return of(Right.KEYS, List.of(new Keys(action, key, ONE, false, request)));
  }

  private static Description prefix(
      Right right, Action action, MessageLite request, ByteString prefix) {
    return of(
        right, List.of(new Keys(action, prefix, new KeyPrefix(prefix).end(), false, request)));
  }

  private static Description claim(MessageLite request, ByteString name) {
    var keys = prefix(Right.KEYS, Action.PUT, request, name).keys;
    return new Description(Kind.CLAIM, Right.KEYS, keys, Map.of());
  }

  /** Its transactions are requests of their own. */
  private static Description undo(UndoRequest request) {
    return request.getKeysCount() == 0
        ? prefix(Right.KEYS, Action.GET, request, request.getPrefix())
        : of(
            Right.KEYS, request.getKeysList().stream().map(key -> get(request, key, ONE)).toList());
  }

  private static void add(MessageLite part, boolean onFailure, List<Keys> keys) {
    switch (part) {
      case RangeRequest range ->
          keys.add(new Keys(Action.GET, range.getKey(), range.getRangeEnd(), onFailure, part));
      case PutRequest put ->
          addWrite(new Keys(Action.PUT, put.getKey(), ONE, onFailure, part), put.getPrevKv(), keys);
      case DeleteRangeRequest delete ->
          addWrite(
              new Keys(Action.DELETE, delete.getKey(), delete.getRangeEnd(), onFailure, part),
              delete.getPrevKv(),
              keys);
      case TxnRequest txn -> {
        for (var compare : txn.getCompareList()) {
          keys.add(
              new Keys(
                  Action.COMPARE, compare.getKey(), compare.getRangeEnd(), onFailure, compare));
        }
        addAll(txn.getSuccessList(), onFailure, keys);
        addAll(txn.getFailureList(), true, keys);
      }
      default -> throw new IllegalArgumentException("no part of a transaction: " + part.getClass());
    }
  }

  private static void addAll(List<RequestOp> operations, boolean onFailure, List<Keys> keys) {
    for (var operation : operations) {
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE -> add(operation.getRequestRange(), onFailure, keys);
        case REQUEST_PUT -> add(operation.getRequestPut(), onFailure, keys);
        case REQUEST_DELETE_RANGE -> add(operation.getRequestDeleteRange(), onFailure, keys);
        case REQUEST_TXN -> add(operation.getRequestTxn(), onFailure, keys);
        case REQUEST_NOT_SET -> {}
      }
    }
  }

  private static void addWrite(Keys written, boolean previous, List<Keys> keys) {
    keys.add(written);
    if (previous) {
      keys.add(
          new Keys(
              Action.PREVIOUS, written.key(), written.end(), written.onFailure(), written.part()));
    }
  }

  /**
   * Returns the sum of a measure over the keys of a request, or of a transaction's larger branch.
   */
  public long sum(ToLongFunction<Keys> measure) {
    long onSuccess = 0;
    long onFailure = 0;
    long compared = 0;
    for (var some : keys) {
      long amount = measure.applyAsLong(some);
      if (some.action() == Action.COMPARE) {
        compared += amount;
      } else if (some.onFailure()) {
        onFailure += amount;
      } else {
        onSuccess += amount;
      }
    }
    return compared + Math.max(onSuccess, onFailure);
  }

  /** Returns the oldest revision at which the request reads keys; 0 if it names none. */
  public long oldestRevision() {
    long oldest = 0;
    for (var some : keys) {
      long revision =
          switch (some.part()) {
            case RangeRequest range -> range.getRevision();
            case FolderRequest folder -> folder.getRevision();
            case ChangedRequest.Question question -> Math.max(1, question.getAfterRevision());
            default -> 0;
          };
      oldest = revision > 0 && (oldest == 0 || revision < oldest) ? revision : oldest;
    }
    return oldest;
  }
}
