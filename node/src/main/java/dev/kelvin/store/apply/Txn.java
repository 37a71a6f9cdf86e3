package dev.kelvin.store.apply;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.ResponseOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.store.model.Outcome;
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
  private final Applier applier;
  private final boolean wanted;

  /**
   * Results of the compares of each transaction, in the order in which the transactions are
   * reached.
   */
  private final ArrayDeque<Boolean> path = new ArrayDeque<>();

  /** The operations of the chosen branches that change keys. */
  private final List<PutRequest> puts = new ArrayList<>();

  private final List<DeleteRangeRequest> deletes = new ArrayList<>();

  Txn(Applier applier, boolean wanted) {
    this.applier = applier;
    this.wanted = wanted;
  }

  Outcome run(TxnRequest request) {
    decide(request);
    var error = check(request, new ArrayDeque<>(path));
    if (error == null && !applier.tenants().tenants().isEmpty()) {
      error = applier.tenants().refusal(puts, deletes);
    }
    if (error != null) {
      return new Outcome.Failed(error);
    }
    applier.counts().txn();
    var response = execute(request);
    return wanted
        ? new Outcome.Done(response.setHeader(Applier.header(applier.revisionSoFar())).build())
        : null;
  }

  private void decide(TxnRequest request) {
    boolean succeeded = new Compares(applier.state(), Long.MAX_VALUE).hold(request);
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
            case REQUEST_RANGE -> checkRange(applier.state(), op.getRequestRange());
            case REQUEST_PUT -> {
              puts.add(op.getRequestPut());
              yield applier.checkPut(op.getRequestPut());
            }
            case REQUEST_TXN -> check(op.getRequestTxn(), decisions);
            case REQUEST_DELETE_RANGE -> {
              deletes.add(op.getRequestDeleteRange());
              applier.checkDelete(op.getRequestDeleteRange());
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
      if (wanted) {
        response.addResponses(done);
      }
    }
    return response;
  }

  private ResponseOp.Builder execute(RequestOp op) {
    var response = ResponseOp.newBuilder();
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> {
        if (wanted) {
          applier.counts().range();
          response.setResponseRange(applier.range(op.getRequestRange()));
        }
      }
      case REQUEST_PUT -> {
        var previous = applier.put(op.getRequestPut());
        if (wanted) {
          response.setResponsePut(applier.putResponse(op.getRequestPut(), previous));
        }
      }
      case REQUEST_DELETE_RANGE ->
          response.setResponseDeleteRange(applier.delete(op.getRequestDeleteRange(), wanted));
      case REQUEST_TXN -> response.setResponseTxn(execute(op.getRequestTxn()));
      case REQUEST_NOT_SET -> {
        // The servers refuse such a request. If it gets into the log anyway, all members ignore it.
      }
    }
    return response;
  }

  static List<RequestOp> branch(TxnRequest request, boolean succeeded) {
    return succeeded ? request.getSuccessList() : request.getFailureList();
  }
}
