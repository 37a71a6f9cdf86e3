package dev.kelvin.bench.client;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import java.util.List;

/**
 * Makes gRPC calls to one member.
 *
 * @param index its place among the nodes of the cluster
 */
public record Member(int index, Channel channel) {
  private static final long LEASE_SECONDS = 3600;

  public KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel);
  }

  public LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(channel);
  }

  public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel);
  }

  public void put(PutRequest.Builder put) {
    Expect.that(kv().put(put.build()).getHeader().getRevision() > 0, "a put without a revision");
  }

  /** Writes in one transaction. */
  public void putAll(List<PutRequest.Builder> puts) {
    var txn = TxnRequest.newBuilder();
    puts.forEach(put -> txn.addSuccessBuilder().setRequestPut(put));
    Expect.number(kv().txn(txn.build()).getResponsesCount(), puts.size());
  }

  /** Reads a range that must answer with so many keys. */
  public void read(RangeRequest.Builder range, int keys) {
    Expect.number(
        ClientCalls.blockingUnaryCall(channel, KeyCount.RANGE, CallOptions.DEFAULT, range.build()),
        keys);
  }

  /** Deletes a range that must have so many keys. */
  public void delete(RangeRequest.Builder range, int keys) {
    var delete =
        DeleteRangeRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd());
    Expect.number(kv().deleteRange(delete.build()).getDeleted(), keys);
  }

  /** Returns the ID of a new lease that outlasts the run. */
  public long grant() {
    return leases()
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
        .getID();
  }

  public long revision() {
    var anyKey = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("revision"));
    return kv().range(anyKey.build()).getHeader().getRevision();
  }
}
