package dev.kelvin.cli.history;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.client.UnknownOutcomeException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Writes changes in transactions that succeed only if their keys are as they were in the preview.
 */
@NullMarked
final class RestoreWriter implements Change.Sink {
  private static final int MAX_UNANSWERED = 3;

  private final Session session;
  private final EndedLeases leases;
  private final LaterDeletions deletions;
  private final TransactionSizes sizes;
  private final RestorePreview preview;
  private final long previewRevision;

  /** Whether the history is to show the writes as an undo. */
  private final boolean undo;

  private final List<Change> batch = new ArrayList<>();

  /** The transactions with keys of this batch that got no answer. */
  private int unanswered;

  private long restored;
  private long conflicts;
  private long tooLarge;
  private long endedLeases;

  RestoreWriter(
      Session session,
      EndedLeases leases,
      LaterDeletions deletions,
      int maxOperations,
      RestorePreview preview,
      long previewRevision,
      boolean undo) {
    this.undo = undo;
    this.session = session;
    this.leases = leases;
    this.deletions = deletions;
    this.preview = preview;
    this.previewRevision = previewRevision;
    sizes = new TransactionSizes(maxOperations);
  }

  @Override
  public void accept(Change change) throws IOException {
    var writable = leases.writable(change).orElse(null);
    if (writable == null) {
      endedLeases++;
    } else if (!writable.isEmpty()) {
      if (sizes.add(writable)) {
        flush();
      }
      // The values that are replaced do not count for the size of a batch, so it must not hold
      // them.
      batch.add(new Change(change.before().toBuilder().clearValue().build(), writable.after()));
    }
  }

  /** Writes the changes that are waiting. */
  void flush() throws IOException {
    while (!batch.isEmpty()) {
      if (send()) {
        restored += batch.size();
        batch.clear();
      } else {
        reconcile();
      }
    }
    unanswered = 0;
    session.progress(restored + " of " + RestorePreview.keys(preview.writes()));
  }

  /** Returns whether the batch is known to be written. */
  private boolean send() throws IOException {
    if (batch.stream().anyMatch(Change::creates)) {
      deletions.catchUp(batch.getFirst().key());
    }
    if (batch.stream().anyMatch(this::isDeletedAgain)) {
      return false;
    }
    try {
      return session.client().call(Method.TXN, transaction()).getSucceeded();
    } catch (UnknownOutcomeException e) {
      if (++unanswered == MAX_UNANSWERED) {
        throw new FailedException(
            Exit.UNKNOWN_OUTCOME, session.client().endpoint() + " did not confirm a write");
      }
      session.client().moveOn();
    } catch (ServerException e) {
      boolean large = ApiError.TOO_LARGE.text().equals(e.getMessage());
      if (ApiError.LEASE_NOT_FOUND.text().equals(e.getMessage())) {
        leases.clearCache();
      } else if (e.code() == ServerException.PERMISSION_DENIED) {
        // A lease can have got a key from elsewhere since the preview.
        leases.clearCache();
        if (batch.stream().allMatch(leases::allows)) {
          throw e;
        }
      } else if (large && batch.size() == 1) {
        tooLarge++;
        skip(batch.removeFirst(), "too large for the node's --max-request-bytes");
      } else if (large || ApiError.TOO_MANY_OPS.text().equals(e.getMessage())) {
        throw new FailedException(
            Exit.FAILURE, e.getMessage() + "; give a --max-txn-ops below " + batch.size());
      } else if (!session.throttling().waitIfAsked(e)) {
        throw e;
      }
    }
    return false;
  }

  private TxnRequest transaction() {
    var txn = TxnRequest.newBuilder().setUndo(undo);
    for (var change : batch) {
      txn.addCompare(
          Compare.newBuilder()
              .setKey(change.key())
              .setTarget(Compare.CompareTarget.MOD)
              .setResult(Compare.CompareResult.EQUAL)
              .setModRevision(change.before().getModRevision()));
      var operation = RequestOp.newBuilder();
      if (change.deletes()) {
        operation.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(change.key()));
      } else {
        var put = PutRequest.newBuilder().setKey(change.key()).setValue(change.after().getValue());
        long lease = change.after().getLease();
        // A key that keeps its lease needs no right to the lease's other keys.
        boolean keepsLease = lease != 0 && lease == change.before().getLease();
        operation.setRequestPut(keepsLease ? put.setIgnoreLease(true) : put.setLease(lease));
      }
      txn.addSuccess(operation);
    }
    return txn.build();
  }

  /** Reads the keys of the batch, and keeps only those that still have to be written and may be. */
  private void reconcile() throws IOException {
    var changes = List.copyOf(batch);
    batch.clear();
    for (var change : changes) {
      var found =
          session
              .throttling()
              .call(Method.RANGE, RangeRequest.newBuilder().setKey(change.key()).build());
      var current = found.getKvsCount() == 0 ? Change.ABSENT : found.getKvs(0);
      if (new Change(current, change.after()).isEmpty()) {
        restored++;
      } else if (current.getModRevision() != change.before().getModRevision()
          || isDeletedAgain(change)) {
        conflicts++;
        skip(change, "changed since the preview");
      } else if (leases.allows(change)) {
        batch.add(change);
      } else {
        conflicts++;
        skip(change, leases.note(change) + " since the preview");
      }
    }
    if (conflicts > 0 && preview.isAtomic()) {
      batch.clear();
    }
  }

  private boolean isDeletedAgain(Change change) {
    return change.creates() && deletions.contains(change.key());
  }

  private void skip(Change change, String reason) throws IOException {
    session.progress("");
    RestorePreview.printKey(session, "skip", change.key(), reason);
    session.out().flush();
  }

  /** Adds to a failure how far the writes got. */
  FailedException stopped(int exit, String reason) {
    if (restored == 0 && unanswered == 0) {
      return new FailedException(exit, reason + "; nothing was written");
    }
    return new FailedException(
        unanswered > 0 ? Exit.UNKNOWN_OUTCOME : Exit.FAILURE,
        "%s; stopped after %s%d of %s; to go on, repeat the command with --preview-revision %d, or without it if that revision is compacted"
            .formatted(
                reason,
                unanswered > 0 ? "at least " : "",
                restored,
                RestorePreview.keys(preview.writes()),
                previewRevision));
  }

  /**
   * Prints the result.
   *
   * @throws FailedException if keys were changed since the preview, or are too large
   */
  void report() throws IOException {
    if (session.json()) {
      var result =
          new Json()
              .always("restored", restored)
              .always("conflicts", conflicts)
              .always("too_large", tooLarge)
              .always("ended_leases", endedLeases);
      session.println(new Json().object("result", result).toString());
    } else {
      session.println("Restored " + RestorePreview.keys(restored) + ".");
      if (endedLeases > 0) {
        session.println(
            "Skipped " + RestorePreview.keys(endedLeases) + " " + leases.clause() + ".");
      }
    }
    if (tooLarge > 0) {
      throw new FailedException(
          Exit.FAILURE,
          "the nodes need a higher --max-request-bytes for " + RestorePreview.keys(tooLarge));
    }
    if (conflicts > 0) {
      throw new FailedException(
          Exit.COMPARE_FAILED,
          RestorePreview.keys(conflicts)
              + " changed since the preview; a new preview shows what still differs");
    }
  }
}
