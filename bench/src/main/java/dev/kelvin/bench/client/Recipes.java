package dev.kelvin.bench.client;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest.FilterType;
import dev.kelvin.proto.mvccpb.KeyValue;

/** Sends the requests of the package {@code concurrency} of clientv3. */
public final class Recipes {
  private static final Keys CLAIMS = new Keys("lock", 0, 0);

  private Recipes() {}

  /**
   * Swaps the values of two keys in a software transaction, which starts again after a conflict.
   */
  public static void swap(Member member, RangeRequest.Builder one, RangeRequest.Builder other) {
    TxnRequest.Builder txn;
    do {
      var first = member.kv().range(one.build());
      other.setRevision(first.getHeader().getRevision()).setSerializable(true);
      var second = member.kv().range(other.build());
      txn = TxnRequest.newBuilder();
      replace(txn, only(first), only(second).getValue());
      replace(txn, only(second), only(first).getValue());
    } while (!member.kv().txn(txn.build()).getSucceeded());
  }

  private static KeyValue only(RangeResponse range) {
    Expect.number(range.getKvsCount(), 1);
    return range.getKvs(0);
  }

  private static void replace(TxnRequest.Builder txn, KeyValue read, ByteString value) {
    txn.addCompareBuilder()
        .setKey(read.getKey())
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(read.getModRevision());
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(read.getKey()).setValue(value);
  }

  /** Takes the one lock, and returns the key whose deletion frees it. */
  public static RangeRequest.Builder lock(Member member, long lease) throws InterruptedException {
    var key = ByteString.copyFromUtf8(CLAIMS.prefix() + Long.toHexString(lease));
    var claim = RangeRequest.newBuilder().setKey(key);
    var txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(0);
    txn.addSuccessBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setLease(lease));
    txn.addSuccessBuilder().setRequestRange(firstClaim(SortOrder.ASCEND));
    var claimed = member.kv().txn(txn.build());
    if (!only(claimed.getResponses(1).getResponseRange()).getKey().equals(key)) {
      awaitClaimsBefore(member, claimed.getHeader().getRevision());
      member.read(claim, 1);
    }
    return claim;
  }

  private static void awaitClaimsBefore(Member member, long revision) throws InterruptedException {
    var previous = firstClaim(SortOrder.DESCEND).setMaxCreateRevision(revision - 1).build();
    for (var found = member.kv().range(previous);
        found.getKvsCount() > 0;
        found = member.kv().range(previous)) {
      try (var watches = new Watches(member)) {
        watches.add(
            Watches.of(RangeRequest.newBuilder().setKey(only(found).getKey()))
                .setStartRevision(found.getHeader().getRevision() + 1)
                .addFilters(FilterType.NOPUT));
        watches.awaitEvents(1);
      }
    }
  }

  private static RangeRequest.Builder firstClaim(SortOrder order) {
    return CLAIMS.all().setSortTarget(SortTarget.CREATE).setSortOrder(order).setLimit(1);
  }
}
