package dev.kelvin.store.apply;

import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.ResponseOp;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Executes transactions that only read, without the log and with the same result as {@link Txn}.
 */
public final class ReadOnlyTxn {
  private final Source state;
  private final StoreMeter meter;

  /** Takes the ranges that are too long; null if there must be none. */
  private final UnreadRanges unread;

  /** The results of the compares and the ranges, in the order in which they are reached. */
  private final ArrayDeque<Boolean> path = new ArrayDeque<>();

  private final List<RangeRequest> ranges = new ArrayList<>();

  private ReadOnlyTxn(Source state, StoreMeter meter, UnreadRanges unread) {
    this.state = state;
    this.meter = meter;
    this.unread = unread;
  }

  /** As in etcd, a nested transaction does not count as a read, even if it only reads. */
  static boolean onlyReads(TxnRequest txn) {
    return ops(txn).allMatch(RequestOp::hasRequestRange);
  }

  /** Whether no branch of a transaction writes, also in nested ones. */
  public static boolean isRead(TxnRequest txn) {
    return all(txn, _ -> true);
  }

  /**
   * Whether a transaction that only reads may see an old state. Unlike in etcd, it must have a
   * range that says so: who only compares wants to know what is true now. As in etcd, one with a
   * nested transaction may not.
   */
  public static boolean isSerializable(TxnRequest txn) {
    return ops(txn).findAny().isPresent()
        && ops(txn).allMatch(op -> op.getRequestRange().getSerializable());
  }

  /** Whether all operations are ranges with a property. */
  public static boolean all(TxnRequest txn, Predicate<RangeRequest> property) {
    return all(txn.getSuccessList(), property) && all(txn.getFailureList(), property);
  }

  private static boolean all(List<RequestOp> ops, Predicate<RangeRequest> property) {
    for (var op : ops) {
      if (op.hasRequestTxn()
          ? !all(op.getRequestTxn(), property)
          : !op.hasRequestRange() || !property.test(op.getRequestRange())) {
        return false;
      }
    }
    return true;
  }

  private static Stream<RequestOp> ops(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
  }

  /** As {@link dev.kelvin.store.Reader#txn(TxnRequest)}. */
  public static Outcome run(CachedDatabase database, TxnRequest request, StoreMeter meter) {
    var unread = new UnreadRanges(database);
    Outcome outcome = null;
    try {
      var state = DatabaseSource.ranges(database);
      unread.whenClosed(state::close);
      outcome = new ReadOnlyTxn(state, meter, unread).run(request, RangeCursor.SHORT_BYTES);
      return outcome;
    } finally {
      if (!(outcome instanceof Outcome.Unread)) {
        unread.close();
      }
    }
  }

  /** Returns null if the ranges take more than about so much. */
  public static Outcome whole(Source state, TxnRequest request, long maxBytes, StoreMeter meter) {
    return new ReadOnlyTxn(state, meter, null).run(request, maxBytes);
  }

  private Outcome run(TxnRequest request, long maxBytes) {
    decide(request);
    for (var range : ranges) {
      var error = Txn.checkRange(state, range);
      if (error != null) {
        return new Outcome.Failed(error);
      }
    }
    long now = state.revision();
    var answers = new ArrayDeque<RangeResponse>(ranges.size());
    long bytesLeft = maxBytes;
    boolean gaps = false;
    for (var range : ranges) {
      var answer = gaps || bytesLeft < 0 ? null : Ranges.answer(state, range, now, bytesLeft);
      if (answer != null) {
        bytesLeft -= answer.getSerializedSize();
        answers.add(answer);
      } else if (unread == null) {
        return null;
      } else {
        gaps = true;
        unread.add(new PinnedRange(state, range, now));
        answers.add(UnreadRanges.GAP);
      }
    }
    state.pause();
    ranges.forEach(_ -> meter.range());
    var response = response(request, answers).setHeader(Applier.header(now)).build();
    return gaps ? unread.of(response, Applier.MAX_ANSWER) : new Outcome.Done(response);
  }

  private void decide(TxnRequest request) {
    boolean succeeded = new Compares(state, state.revision()).hold(request);
    path.add(succeeded);
    for (var op : Txn.branch(request, succeeded)) {
      if (op.hasRequestTxn()) {
        decide(op.getRequestTxn());
      } else {
        ranges.add(op.getRequestRange());
      }
    }
  }

  /** As in etcd, a nested transaction has an empty header. */
  private TxnResponse.Builder response(TxnRequest request, Queue<RangeResponse> answers) {
    var response =
        TxnResponse.newBuilder()
            .setHeader(ResponseHeader.getDefaultInstance())
            .setSucceeded(path.remove());
    for (var op : Txn.branch(request, response.getSucceeded())) {
      response.addResponses(
          op.hasRequestTxn()
              ? ResponseOp.newBuilder().setResponseTxn(response(op.getRequestTxn(), answers))
              : ResponseOp.newBuilder().setResponseRange(answers.remove()));
    }
    return response;
  }
}
