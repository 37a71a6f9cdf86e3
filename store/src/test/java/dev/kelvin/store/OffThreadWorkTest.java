package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.journal.CheckedCompares;
import dev.kelvin.proto.journal.TxnAppendix;
import dev.kelvin.request.Description;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is taken off the applying thread changes no result. */
class OffThreadWorkTest {
  @AutoClose
  private final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());

  private final Feed feed = new Feed(store);

  @SuppressWarnings("ArrayRecordComponent")
  private record Checked(TxnRequest request, byte[] payload) {}

  private Checked check(TxnRequest request, UnaryOperator<CheckedCompares.Builder> change) {
    var compares = store.forecast(Description.of(request), Long.MAX_VALUE).compares().toBuilder();
    var checked = change.apply(compares.setIncarnation(Feed.INCARNATION)).build();
    var appendix = TxnAppendix.newBuilder().setCheckedCompares(checked.toByteString()).build();
    return new Checked(
        request, request.toByteString().concat(appendix.toByteString()).toByteArray());
  }

  /** The compares are checked some batches before, and the ranges are read some batches after. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void transactionsAnswerLikeTheModel(long seed) {
    var random = new Random(seed);
    var requests = new RandomRequests(random);
    var model = new Model();
    var checked = new ArrayDeque<Checked>();
    var expected = new HashMap<Long, Outcome>();
    int unread = 0;
    feed.readsAtOnce = false;
    for (int round = 0; round < 300; round++) {
      for (int i = random.nextInt(4); i > 0; i--) {
        long budget = random.nextInt(4) == 0 ? 30 : Long.MAX_VALUE;
        checked.add(check(txn(requests, random, model.revision()), c -> c.setScannedKeys(budget)));
      }
      for (int i = 1 + random.nextInt(8); i > 0; i--) {
        if (random.nextInt(3) == 0 && !checked.isEmpty()) {
          var txn = checked.remove();
          expected.put(feed.add(CommandKind.TXN, txn.payload), model.run(txn.request));
        } else {
          var request = requests.command(model.revision());
          expected.put(feed.add(request), model.run(request));
        }
      }
      feed.apply();
      store.housekeep();
      if (round % 10 == 9) {
        for (var entry : expected.entrySet()) {
          var outcome = feed.outcomes.get(entry.getKey());
          unread += outcome instanceof Outcome.Unread ? 1 : 0;
          assertEquals(
              entry.getValue(),
              outcome instanceof Outcome.Unread later ? later.read() : outcome,
              "entry " + entry.getKey());
        }
        expected.clear();
      }
    }
    assertTrue(unread > 50, unread + " were read later");
  }

  /** Has a compare over a range. Half begin with so many reads that all further ones are left. */
  private static TxnRequest txn(RandomRequests requests, Random random, long revision) {
    var txn =
        TxnRequest.newBuilder().addCompare(requests.compare(revision).setRangeEnd(requests.end()));
    var read = RequestOp.newBuilder().setRequestRange(Feed.range("none", "")).build();
    var reads = Collections.nCopies(random.nextBoolean() ? 300 : 0, read);
    var rest = RequestOp.newBuilder().setRequestTxn(requests.txn(revision, 2)).build();
    return txn.addAllSuccess(reads).addSuccess(rest).addAllFailure(reads).addFailure(rest).build();
  }

  private boolean succeeds(Checked txn) {
    var outcome = (Outcome.Done) feed.run(CommandKind.TXN, txn.payload);
    return ((TxnResponse) outcome.response()).getSucceeded();
  }

  @Test
  void aCountReplacesTheScanOnlyIfItIsFromTheProposingMember() {
    feed.run(Feed.put("a", "v"));
    var guard =
        Compare.newBuilder()
            .setKey(Feed.bytes("a"))
            .setRangeEnd(Feed.bytes("b"))
            .setTarget(Compare.CompareTarget.VERSION)
            .setVersion(1);
    var txn = TxnRequest.newBuilder().addCompare(guard).build();

    assertTrue(succeeds(check(txn, checked -> checked)));
    assertFalse(succeeds(check(txn, checked -> checked.setViolations(0, 1))));
    assertTrue(succeeds(check(txn, checked -> checked.setViolations(0, 1).setIncarnation(1))));
  }

  @Test
  void rangesOfAClosedStoreAreLostButTheWriteIsNotCalledRefused() {
    feed.readsAtOnce = false;
    feed.run(Feed.put("a", "v"));
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestRange(Feed.range("a", "b").toBuilder().setRevision(1));
    var unread = (Outcome.Unread) feed.run(txn.build());

    store.close();

    assertEquals(new Outcome.Failed(ApiError.TIMEOUT), unread.read());
  }
}
