package dev.kelvin.store.apply;

import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.read.Compares;
import dev.kelvin.store.read.PinnedRange;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.Source;
import java.util.stream.Stream;

/**
 * Executes transactions that only read, without the log and with the same result as {@link Txn}.
 */
public final class ReadOnlyTxn {
  private ReadOnlyTxn() {}

  /** As in etcd, a nested transaction does not count as a read, even if it only reads. */
  static boolean onlyReads(TxnRequest txn) {
    return ops(txn).allMatch(RequestOp::hasRequestRange);
  }

  /** Whether a transaction only reads, and not only single keys. Such a one can take long. */
  public static boolean onlyScans(TxnRequest txn) {
    return onlyReads(txn)
        && !Stream.concat(
                txn.getCompareList().stream().map(compare -> compare.getRangeEnd()),
                ops(txn).map(op -> op.getRequestRange().getRangeEnd()))
            .allMatch(Ranges::single);
  }

  private static Stream<RequestOp> ops(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
  }

  /** As {@link dev.kelvin.store.Reader#txn}. */
  public static Outcome run(CachedDatabase database, TxnRequest request, StoreMeter meter) {
    var unread = new UnreadRanges(database);
    Outcome outcome = null;
    try {
      var state = DatabaseSource.ranges(database);
      unread.whenClosed(state::close);
      outcome = run(state, request, meter, unread);
      return outcome;
    } finally {
      if (!(outcome instanceof Outcome.Unread)) {
        unread.close();
      }
    }
  }

  private static Outcome run(
      Source state, TxnRequest request, StoreMeter meter, UnreadRanges unread) {
    long now = state.revision();
    boolean succeeded = new Compares(state, now).hold(request);
    var ranges = Txn.branch(request, succeeded).stream().map(RequestOp::getRequestRange).toList();
    for (var range : ranges) {
      var error = Txn.checkRange(state, range);
      if (error != null) {
        return new Outcome.Failed(error);
      }
    }
    var response = TxnResponse.newBuilder().setHeader(Applier.header(now)).setSucceeded(succeeded);
    long bytesLeft = RangeCursor.SHORT_BYTES;
    boolean gaps = false;
    for (var range : ranges) {
      meter.range();
      var pinned = new PinnedRange(state, range, now);
      var answer = gaps || bytesLeft < 0 ? null : pinned.whole(bytesLeft);
      if (answer == null) {
        gaps = true;
        unread.add(pinned);
      } else {
        bytesLeft -= answer.getSerializedSize();
      }
      response.addResponsesBuilder().setResponseRange(answer == null ? UnreadRanges.GAP : answer);
    }
    state.pause();
    return gaps
        ? unread.of(response.build(), Applier.MAX_ANSWER)
        : new Outcome.Done(response.build());
  }
}
