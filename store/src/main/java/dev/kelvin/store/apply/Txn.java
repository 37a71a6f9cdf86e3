package dev.kelvin.store.apply;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.ResponseOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.request.CompareCosts;
import dev.kelvin.store.command.Command;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.read.Compares;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.scan.Source;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes one transaction, including nested ones. It evaluates all compares and checks all
 * requests before it changes anything.
 */
final class Txn {
  private final WriteTxn state;
  private final Revisions revisions;
  private final KeyCommands keys;
  private final StoreMeter.Batch counts;
  private final TxnRequest whole;
  private final Command command;

  /** Null if nobody on this node waits for the outcome. */
  private final Response answer;

  /** Null until a compare needs a whole range. */
  private RangeCompares rangeCompares;

  /** Null unless each deletion can read the state before the transaction. */
  private DeletedKeys deleted;

  /**
   * Results of the compares of each transaction, in the order in which the transactions are
   * reached.
   */
  private final ArrayDeque<Boolean> path = new ArrayDeque<>();

  /** The operations of the chosen branches that change keys. */
  private final List<PutRequest> puts = new ArrayList<>();

  private final List<DeleteRangeRequest> deletes = new ArrayList<>();

  Txn(
      WriteTxn state,
      Revisions revisions,
      KeyCommands keys,
      StoreMeter.Batch counts,
      TxnRequest whole,
      Command command,
      Response answer) {
    this.state = state;
    this.revisions = revisions;
    this.keys = keys;
    this.counts = counts;
    this.whole = whole;
    this.command = command;
    this.answer = answer;
  }

  Outcome run() {
    decide(whole);
    var error = check(whole, new ArrayDeque<>(path));
    if (error == null) {
      error = keys.admit(puts, deletes);
    }
    if (error != null) {
      return new Outcome.Failed(error);
    }
    counts.txn();
    deleted = deletesRanges() && !deletesWhatItPuts() ? new DeletedKeys() : null;
    var response = execute(whole);
    return answer == null
        ? null
        : answer.of(response.setHeader(Applier.header(revisions.soFar())).build());
  }

  private boolean deletesRanges() {
    return !deletes.stream().map(DeleteRangeRequest::getRangeEnd).allMatch(Ranges::single);
  }

  /** The servers refuse such a transaction. */
  private boolean deletesWhatItPuts() {
    var all = new DeletedKeys();
    deletes.forEach(all::add);
    return puts.stream().map(PutRequest::getKey).anyMatch(all::contains);
  }

  private boolean holds(Compare compare) {
    if (!CompareCosts.scans(compare)) {
      return new Compares(state, Long.MAX_VALUE).holds(compare);
    }
    if (rangeCompares == null) {
      rangeCompares = new RangeCompares(state, whole, command);
    }
    return rangeCompares.holds(compare);
  }

  private void decide(TxnRequest request) {
    boolean succeeded = request.getCompareList().stream().allMatch(this::holds);
    path.add(succeeded);
    for (var op : branch(request, succeeded)) {
      if (op.hasRequestTxn()) {
        decide(op.getRequestTxn());
      }
    }
  }

  private ApiError check(TxnRequest request, ArrayDeque<Boolean> decisions) {
    for (var op : branch(request, decisions.remove())) {
      var error =
          switch (op.getRequestCase()) {
            case REQUEST_RANGE -> checkRange(state, op.getRequestRange());
            case REQUEST_PUT -> {
              puts.add(op.getRequestPut());
              yield keys.check(op.getRequestPut());
            }
            case REQUEST_TXN -> check(op.getRequestTxn(), decisions);
            case REQUEST_DELETE_RANGE -> {
              deletes.add(op.getRequestDeleteRange());
              yield null;
            }
            case REQUEST_NOT_SET -> null;
          };
      if (error != null) {
        return error;
      }
    }
    return null;
  }

  /** Returns why a transaction cannot read a range, or null if it can. */
  static ApiError checkRange(Source state, RangeRequest request) {
    long revision = request.getRevision();
    // As in etcd, a negative revision in a transaction is before every compaction. In a plain range
    // it stands for the current revision.
    return revision < 0 && revision < state.compact()
        ? ApiError.COMPACTED
        : Ranges.refusal(state, revision);
  }

  /** As in etcd, a nested transaction has an empty header. */
  private TxnResponse.Builder execute(TxnRequest request) {
    boolean succeeded = path.remove();
    var response =
        TxnResponse.newBuilder()
            .setHeader(ResponseHeader.getDefaultInstance())
            .setSucceeded(succeeded);
    for (var op : branch(request, succeeded)) {
      var done = execute(op);
      if (answer != null) {
        response.addResponses(done);
      }
    }
    return response;
  }

  private ResponseOp.Builder execute(RequestOp op) {
    var response = ResponseOp.newBuilder();
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> {
        if (answer != null) {
          counts.range();
          response.setResponseRange(answer.range(op.getRequestRange()));
        }
      }
      case REQUEST_PUT -> {
        if (answer == null) {
          keys.write(op.getRequestPut());
        } else {
          response.setResponsePut(keys.write(op.getRequestPut(), answer));
        }
      }
      case REQUEST_DELETE_RANGE ->
          response.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
      case REQUEST_TXN -> response.setResponseTxn(execute(op.getRequestTxn()));
      case REQUEST_NOT_SET -> {
        // The servers refuse such a request. If it gets into the log anyway, all members ignore it.
      }
    }
    return response;
  }

  private DeleteRangeResponse delete(DeleteRangeRequest request) {
    return deleted == null
        ? keys.delete(request, List.of(request), Long.MAX_VALUE, answer)
        : keys.delete(request, deleted.add(request), state.revision(), answer);
  }

  static List<RequestOp> branch(TxnRequest request, boolean succeeded) {
    return succeeded ? request.getSuccessList() : request.getFailureList();
  }
}
