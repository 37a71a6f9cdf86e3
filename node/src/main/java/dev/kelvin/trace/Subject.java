package dev.kelvin.trace;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.proto.console.ChangedRequest;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.ProclaimRequest;
import dev.kelvin.proto.v3electionpb.ResignRequest;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.UnlockRequest;
import dev.kelvin.store.model.KeyPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the request log may say about a request. It has only what is listed here, so never a value
 * or a password, and it keeps none of the request's bytes.
 */
final class Subject {
  static final Subject UNKNOWN = new Subject(RequestLogSettings.NONE);

  /** A request can have further keys if their prefixes are asked for, up to the second limit. */
  private static final int USUAL_KEYS = 8;

  private static final int MAX_KEYS = 128;

  /**
   * Keys of a request. Both bounds are cut after one byte more than {@link Texts} shows.
   *
   * @param onFailure whether a transaction has them for the case that a comparison fails
   */
  record Keys(String action, ByteString key, ByteString end, boolean onFailure) {}

  private final RequestLogSettings settings;
  final List<Keys> keys = new ArrayList<>(1);
  int omittedKeys;

  /** Users, roles, members and leases, by the names of their fields. */
  Map<String, String> names = Map.of();

  boolean changes;

  /** Whether the call lasts until another client has finished. */
  boolean waits;

  private @Nullable String reason;

  private Subject(RequestLogSettings settings) {
    this.settings = settings;
  }

  static Subject of(MessageLite request, RequestLogSettings settings) {
    var subject = new Subject(settings);
    subject.add(request, false);
    return subject;
  }

  /** Returns why the request is logged whatever comes of it, or null. */
  @Nullable String reason() {
    return reason;
  }

  private void add(MessageLite request, boolean onFailure) {
    var one = ByteString.EMPTY;
    switch (request) {
      case RangeRequest range -> add("get", range.getKey(), range.getRangeEnd(), onFailure);
      case PutRequest put -> add("put", put.getKey(), one, onFailure);
      case DeleteRangeRequest delete ->
          add("delete", delete.getKey(), delete.getRangeEnd(), onFailure);
      case TxnRequest txn -> {
        txn.getSuccessList().forEach(operation -> add(operation, onFailure));
        txn.getFailureList().forEach(operation -> add(operation, true));
      }
      default -> addRare(request);
    }
  }

  private void add(RequestOp operation, boolean onFailure) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> add(operation.getRequestRange(), onFailure);
      case REQUEST_PUT -> add(operation.getRequestPut(), onFailure);
      case REQUEST_DELETE_RANGE -> add(operation.getRequestDeleteRange(), onFailure);
      case REQUEST_TXN -> add(operation.getRequestTxn(), onFailure);
      case REQUEST_NOT_SET -> {}
    }
  }

  private void addRare(MessageLite request) {
    var one = ByteString.EMPTY;
    switch (request) {
      case VersionsRequest versions -> add("get", versions.getKey(), one, false);
      case EventsRequest events -> add("get", events.getKey(), events.getRangeEnd(), false);
      case FolderRequest folder -> addPrefix("get", folder.getPrefix());
      case ChangedRequest changed ->
          changed.getQuestionsList().forEach(question -> add("get", question.getKey(), one, false));
      case UsageRequest usage -> addPrefix("get", usage.getPrefix());
      case SnapshotRequest _ -> addPrefix("get", ByteString.EMPTY);
      case LeaderRequest leader -> addPrefix("get", leader.getName());
      case LockRequest lock -> addClaim(lock.getName());
      case CampaignRequest campaign -> addClaim(campaign.getName());
      case UnlockRequest unlock -> add("delete", unlock.getKey(), one, false);
      case ProclaimRequest proclaim -> add("put", proclaim.getLeader().getKey(), one, false);
      case ResignRequest resign -> add("delete", resign.getLeader().getKey(), one, false);
      case LeaseRevokeRequest revoke -> addUnknownKeys("lease", "%016x".formatted(revoke.getID()));
      case CompactionRequest compaction ->
          addUnknownKeys("revision", Long.toString(compaction.getRevision()));
      case LeaseGrantRequest _ -> changes = true;
      default ->
          Administration.names(request)
              .ifPresent(
                  found -> {
                    names = found;
                    changes = true;
                    reason = "admin";
                  });
    }
  }

  private void addClaim(ByteString name) {
    addPrefix("put", name);
    waits = true;
  }

  /** The request can concern any prefix. */
  private void addUnknownKeys(String field, String name) {
    names = Map.of(field, name);
    changes = true;
    reason = settings.writePrefixes().isEmpty() ? null : "write";
  }

  private void addPrefix(String action, ByteString prefix) {
    add(action, prefix, new KeyPrefix(prefix).end(), false);
  }

  private void add(String action, ByteString key, ByteString end, boolean onFailure) {
    boolean write = !action.equals("get");
    changes |= write;
    boolean wanted = false;
    for (var prefix : write ? settings.writePrefixes() : settings.readPrefixes()) {
      wanted |= overlaps(key, end, prefix);
    }
    if (wanted && (write || reason == null)) {
      reason = write ? "write" : "read";
    }
    if (keys.size() < (wanted ? MAX_KEYS : USUAL_KEYS)) {
      keys.add(new Keys(action, copy(key), copy(end), onFailure));
    } else {
      omittedKeys++;
    }
  }

  private static boolean overlaps(ByteString key, ByteString end, ByteString prefix) {
    var order = ByteString.unsignedLexicographicalComparator();
    return key.startsWith(prefix)
        || (order.compare(key, prefix) < 0
            && (end.equals(KeyPrefix.ZERO) || order.compare(end, prefix) > 0));
  }

  private static ByteString copy(ByteString key) {
    return key.isEmpty()
        ? ByteString.EMPTY
        : UnsafeByteOperations.unsafeWrap(
            key.substring(0, Math.min(key.size(), Texts.MAX_BYTES + 1)).toByteArray());
  }
}
