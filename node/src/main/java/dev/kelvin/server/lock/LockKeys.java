package dev.kelvin.server.lock;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;

/**
 * The keys of the queue for a lock or an election. Each caller has the key {@code name/lease}, with
 * the ID of its lease in hexadecimal. The caller with the lowest create revision is first. The
 * layout is that of etcd's {@code client/v3/concurrency}, so that callers of the gRPC services and
 * clients with that library share one queue.
 */
final class LockKeys {
  private static final ByteString SLASH = ByteString.copyFromUtf8("/");

  /**
   * The character after the slash. With it, a range ends after all keys that begin with the name
   * and a slash.
   */
  private static final ByteString AFTER_SLASH = ByteString.copyFromUtf8("0");

  private LockKeys() {}

  static ByteString key(ByteString name, long lease) {
    var hex = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
    return name.concat(SLASH).concat(ByteString.copyFromUtf8(hex));
  }

  private static RangeRequest.Builder all(ByteString name) {
    return RangeRequest.newBuilder()
        .setKey(name.concat(SLASH))
        .setRangeEnd(name.concat(AFTER_SLASH))
        .setSortTarget(SortTarget.CREATE)
        .setLimit(1);
  }

  /** The request that reads the first key of the queue. */
  static RangeRequest first(ByteString name) {
    return all(name).setSortOrder(SortOrder.ASCEND).build();
  }

  /** The request that reads the last key created before a revision, from this member's store. */
  static RangeRequest before(ByteString name, long created) {
    return all(name)
        .setSortOrder(SortOrder.DESCEND)
        .setMaxCreateRevision(created - 1)
        .setSerializable(true)
        .build();
  }

  /** The request that puts the key, or reads it if it exists. */
  static TxnRequest enter(ByteString key, ByteString value, long lease) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, 0))
        .addSuccess(put(key, value, lease))
        .addFailure(
            RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key).build()))
        .build();
  }

  /** The request that puts the key if its create revision is still the given one. */
  static TxnRequest update(ByteString key, long created, ByteString value, long lease) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, created))
        .addSuccess(put(key, value, lease))
        .build();
  }

  /** The request that deletes the key if its create revision is still the given one. */
  static TxnRequest leave(ByteString key, long created) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, created))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
        .build();
  }

  private static Compare createdAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(revision)
        .build();
  }

  private static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }
}
