package dev.kelvin.server.undo;

import static dev.kelvin.server.undo.RefusedException.requireCursor;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.undo.UndoChange;
import dev.kelvin.proto.undo.UndoChange.Action;
import dev.kelvin.proto.undo.UndoCursor;
import dev.kelvin.proto.undo.UndoCursor.Pass;
import dev.kelvin.proto.undo.UndoPlan;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.proto.undo.UndoResponse;
import dev.kelvin.proto.undo.UndoResult;
import dev.kelvin.proto.undo.UndoStage;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.KeyHistories;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Takes one step of an undo, on one state of the store. It writes nothing itself, and everything
 * that it keeps is in the cursor. docs/internals/undo.md explains the stages.
 */
final class UndoStep {
  private static final int DEFAULT_TXN_OPS = 128;

  /** Members take 1.5 MiB by default. */
  private static final int MAX_TXN_BYTES = 1 << 20;

  static final int MAX_TXN_KEYS = MAX_TXN_BYTES / Change.OPERATION_BYTES;

  /** If one of the further leases ends before the writes, it counts as ended before the plan. */
  private static final int MAX_PLANNED_LEASES = 1000;

  private static final String LAST_COPY = "may be the last copy of a skipped key's value";

  private final Undo undo;
  private final UndoRequest request;
  private final KeyHistories store;
  private final UndoCursor.Builder cursor;
  private final UndoPlan.Builder plan;
  private final UndoResult.Builder result;
  private final Source source;
  private final LeaseRules leases;
  private final LostValues lostValues;
  private final Room room;
  private final UndoResponse.Builder response = UndoResponse.newBuilder();
  private final List<Change> writes = new ArrayList<>();

  UndoStep(Undo undo, UndoCursor.Builder cursor, Reader reader, KeyHistories store) {
    this.undo = undo;
    this.cursor = cursor;
    this.store = store;
    request = undo.request();
    plan = cursor.getPlanBuilder();
    result = cursor.getResultBuilder();
    source = new Source(request, store, cursor);
    leases = new LeaseRules(request, reader, store, lease -> undo.mayGive(lease, store));
    // A file keeps its own copy of each value.
    long first = request.hasFile() ? plan.getRevision() : request.getSourceRevision();
    lostValues = new LostValues(store, cursor.getLostValuesBuilder(), first, plan.getRevision());
    room = new Room(reader.tenants(), cursor);
  }

  /** Moves the cursor. The response lacks what follows from that. */
  UndoResponse.Builder run() {
    if (cursor.getStage() == UndoStage.PLANNED) {
      begin();
    } else if (cursor.getCommits()) {
      commit();
    } else {
      scan();
    }
    if (cursor.getPassed()) {
      cursor.setCommits(cursor.getPendingCount() > 0);
      cursor.setStage(cursor.getCommits() ? UndoStage.WRITING : UndoStage.RELEASING);
    }
    return response;
  }

  private void scan() {
    while (!cursor.getCommits()) {
      var change = source.peek();
      if (change == null) {
        break;
      }
      if (cursor.getStage() == UndoStage.SURVEYING || cursor.getPass() == Pass.SURVEY) {
        survey(change);
      } else if (cursor.getStage() == UndoStage.PLANNING) {
        plan(change);
      } else if (isOfPass(change) && !gather(change)) {
        return;
      }
      source.pass(change);
    }
    if (source.hasEnded()) {
      endPass();
    }
  }

  private boolean isOfPass(Change change) {
    return switch (cursor.getPass()) {
      case PUTS -> !change.deletes();
      case DELETIONS -> comesLast(change);
      case SHRINKING -> change.addedBytes() <= 0 && !comesLast(change);
      case GROWING -> change.addedBytes() > 0;
      default -> true;
    };
  }

  /** Even a full tenant must not delete a key with a TTL before another one has got its lease. */
  private boolean comesLast(Change change) {
    return change.deletes()
        && (!cursor.getGrowth().getShrinksFirst()
            || (leases.endsWithItsKeys(change.leaseBefore())
                && cursor.getPlannedLeasesList().contains(change.leaseBefore())));
  }

  private void endPass() {
    cursor.clearKey().clearEntry();
    switch (cursor.getStage()) {
      case SURVEYING -> cursor.setStage(UndoStage.PLANNING);
      case PLANNING -> {
        room.finishTenant();
        checkRoom();
        cursor.getLostValuesBuilder().setPlanned(cursor.getLostValues().getValuesCount());
        cursor.setStage(UndoStage.PLANNED).clearTxnKeys().clearTxnBytes();
      }
      default -> {
        switch (cursor.getPass()) {
          case PUTS, GROWING -> cursor.setPass(Pass.DELETIONS);
          case SURVEY -> cursor.setPass(Pass.SHRINKING);
          case SHRINKING -> cursor.setPass(Pass.GROWING);
          default -> cursor.setPassed(true);
        }
      }
    }
  }

  private boolean isAtomic() {
    return plan.getTransactions() <= 1;
  }

  /** One transaction is refused as a whole, and so needs no check. */
  private void checkRoom() {
    plan.setWritable(undo.isWritable());
    if (isAtomic() || !plan.getWritable()) {
      plan.clearObstacle();
    } else {
      long revision = undo.oldestRevision(plan.getRevision());
      room.checkStore(undo.roomBytes().applyAsLong(revision), revision);
    }
  }

  /** Deletions come last if there is room, so that all skipped keys are known by then. */
  private void begin() {
    checkRoom();
    if (!plan.getObstacle().isEmpty()) {
      throw new RefusedException(ApiError.failedPrecondition(plan.getObstacle()));
    }
    cursor.setStage(UndoStage.WRITING);
    if (!isAtomic() && cursor.getGrowth().getShrinksFirst()) {
      cursor.setPass(request.hasFile() ? Pass.SHRINKING : Pass.SURVEY);
    } else if (!isAtomic() && plan.getDeletes() > 0 && plan.getCreates() + plan.getUpdates() > 0) {
      cursor.setPass(Pass.PUTS);
    }
  }

  /** Returns a change as it can be written, or null if its lease keeps it from that. */
  private @Nullable Change writable(Change change) {
    if (leases.of(change) == LeaseRules.State.USABLE) {
      return change;
    }
    return request.getDetachLeases() ? change.withoutLease() : null;
  }

  private boolean isTooLarge(Change change) {
    return change.requestBytes() > undo.limits().maxRequestBytes();
  }

  /** Notes the values that skipped keys have lost, before the first deletion is planned. */
  private void survey(Change change) {
    var overwritten = source.overwritten(change);
    if (cursor.getStage() == UndoStage.SURVEYING) {
      var authorship = cursor.getAuthorship();
      plan.setAuthored(plan.getAuthored() + (authorship.getFirstRevision() == 0 ? 0 : 1));
      plan.setAnonymous(plan.getAnonymous() + (authorship.getAnonymous() ? 1 : 0));
      if (overwritten != null) {
        plan.setOverwritten(plan.getOverwritten() + 1);
        response.addChanges(overwritten);
      }
    }
    if (overwritten != null || (!change.deletes() && isBlocked(change) && !change.isEmpty())) {
      lostValues.skip(change);
    }
  }

  private boolean isBlocked(Change change) {
    var writable = writable(change);
    return writable == null
        || isTooLarge(change)
        || (change.isOutdated(plan.getRevision()) && !writable.isMade());
  }

  private void plan(Change wanted) {
    if (wanted.isEmpty()) {
      return;
    }
    var lease = leases.of(wanted);
    var change = writable(wanted);
    plan.setForeignLeases(plan.getForeignLeases() || lease == LeaseRules.State.FOREIGN);
    if (change == null) {
      plan.setLeaseSkips(plan.getLeaseSkips() + 1);
      list(Action.SKIP, wanted, lease.note);
    } else if (lease != LeaseRules.State.USABLE && change.isEmpty()) {
      return;
    } else if (isTooLarge(change)) {
      plan.setTooLarge(plan.getTooLarge() + 1);
      list(Action.SKIP, change, "too large for the members' --max-request-bytes");
    } else if (lostValues.copy(change) != LostValues.Copy.NONE) {
      plan.setLastCopies(plan.getLastCopies() + 1);
      list(Action.SKIP, change, LAST_COPY);
    } else {
      planWrite(change, lease.note);
    }
  }

  private void planWrite(Change change, String detachment) {
    if (cursor.getTxnKeys() == 0 || !fits(change)) {
      plan.setTransactions(plan.getTransactions() + 1);
      cursor.clearTxnKeys().clearTxnBytes();
    }
    count(change);
    // After an earlier attempt, some of the changes are made already.
    if (!change.isOutdated(plan.getRevision())) {
      room.add(change);
    }
    long before = change.leaseBefore();
    long after = change.leaseAfter();
    if (after != 0
        && cursor.getPlannedLeasesCount() < MAX_PLANNED_LEASES
        && !cursor.getPlannedLeasesList().contains(after)) {
      cursor.addPlannedLeases(after);
    }
    var note = !change.creates() && before == 0 && after != 0 ? "gets a lease" : "";
    if (before != 0 && before != after) {
      plan.setLiveLeases(plan.getLiveLeases() + 1);
      note = "has a live lease";
    }
    if (!detachment.isEmpty()) {
      plan.setDetached(plan.getDetached() + 1);
      note = detachment;
    }
    if (change.creates()) {
      plan.setCreates(plan.getCreates() + 1);
      list(Action.CREATE, change, note);
    } else if (change.deletes()) {
      plan.setDeletes(plan.getDeletes() + 1);
      list(Action.DELETE, change, note);
    } else {
      plan.setUpdates(plan.getUpdates() + 1);
      list(Action.UPDATE, change, note);
    }
  }

  private void list(Action action, Change change, String note) {
    response.addChanges(
        UndoChange.newBuilder()
            .setAction(action)
            .setKey(change.key())
            .setNote(note)
            .setSource(change.source())
            .setLeaseBefore(change.leaseBefore())
            .setLeaseAfter(change.leaseAfter()));
  }

  private int maxTxnKeys() {
    int asked = request.getMaxTxnOps() > 0 ? request.getMaxTxnOps() : DEFAULT_TXN_OPS;
    return Math.min(asked, undo.limits().maxTxnOps());
  }

  private boolean fits(Change change) {
    long maxBytes = Math.min(MAX_TXN_BYTES, undo.limits().maxRequestBytes());
    return cursor.getTxnKeys() < maxTxnKeys()
        && cursor.getTxnBytes() + change.requestBytes() <= maxBytes;
  }

  private void count(Change change) {
    cursor
        .setTxnKeys(cursor.getTxnKeys() + 1)
        .setTxnBytes(cursor.getTxnBytes() + change.requestBytes());
  }

  /** Returns false if the change has to wait for the transaction after the next one. */
  private boolean gather(Change wanted) {
    var change = toWrite(wanted);
    if (change == null) {
      return true;
    }
    if (cursor.getTxnKeys() > 0 && !fits(change)) {
      cursor.setCommits(true);
      return false;
    }
    count(change);
    cursor.addPending(source.pending(change)).setCommits(cursor.getTxnKeys() >= maxTxnKeys());
    return true;
  }

  /** Returns a change as it has to be written now. Otherwise, it counts it in the result. */
  private @Nullable Change toWrite(Change wanted) {
    if (wanted.isEmpty()) {
      return null;
    }
    var lease = leases.of(wanted);
    boolean leaseChanged =
        lease != LeaseRules.State.USABLE
            && cursor.getPlannedLeasesList().contains(wanted.leaseAfter());
    var change = leaseChanged ? wanted : writable(wanted);
    if (change == null) {
      result.setLeaseSkips(result.getLeaseSkips() + 1);
      lostValues.skip(wanted);
      return null;
    }
    if (lease != LeaseRules.State.USABLE && change.isEmpty()) {
      return null;
    }
    boolean outdated = change.isOutdated(plan.getRevision());
    var copy = lostValues.copy(change);
    if (isTooLarge(change)) {
      result.setTooLarge(result.getTooLarge() + 1);
    } else if (copy != LostValues.Copy.PLANNED && outdated && change.isMade()) {
      result.setRestored(result.getRestored() + 1);
      addRevision(Objects.requireNonNull(change.versions().at(Long.MAX_VALUE)).mod());
    } else if (copy != LostValues.Copy.NONE) {
      result.setLastCopies(result.getLastCopies() + 1);
      if (copy == LostValues.Copy.UNPLANNED) {
        list(Action.SKIP, change, LAST_COPY);
      }
    } else if (outdated || leaseChanged) {
      result.setConflicts(result.getConflicts() + 1);
      list(Action.SKIP, change, (outdated ? "changed" : lease.note) + " since the preview");
      lostValues.skip(change);
    } else {
      return change;
    }
    return null;
  }

  private void addRevision(long revision) {
    if (!response.getRevisionsList().contains(revision)) {
      response.addRevisions(revision);
    }
  }

  /** Decides about the pending keys again, because they can have changed or been written since. */
  private void commit() {
    var changes = new ArrayList<Change>();
    long bytes = 0;
    for (var pending : cursor.getPendingList()) {
      var change = source.change(pending);
      bytes += change.requestBytes();
      requireCursor(changes.isEmpty() || bytes <= MAX_TXN_BYTES);
      changes.add(change);
    }
    // The lease of a key with a TTL ends with the deletion of its last key.
    changes.sort(Comparator.comparing(Change::deletes));
    changes.stream().map(this::toWrite).filter(Objects::nonNull).forEachOrdered(writes::add);
    if (isAtomic() && result.getConflicts() > 0) {
      writes.clear();
    }
    result.setRestored(result.getRestored() + writes.size());
    cursor.clearPending().clearTxnKeys().clearTxnBytes().clearCommits();
  }

  /** Returns what must succeed before the cursor counts; null if the step writes nothing. */
  @Nullable TxnRequest transaction() {
    if (writes.isEmpty()) {
      return null;
    }
    var txn = TxnRequest.newBuilder().setUndo(request.getSourceRevision() != 0);
    for (var change : writes) {
      var before = change.before();
      var after = change.after();
      txn.addCompareBuilder()
          .setKey(change.key())
          .setTarget(Compare.CompareTarget.MOD)
          .setModRevision(before == null ? 0 : before.mod());
      var operation = RequestOp.newBuilder();
      if (after == null) {
        operation.getRequestDeleteRangeBuilder().setKey(change.key());
      } else {
        // A key that keeps its lease needs no right to the lease's other keys.
        boolean keepsLease = after.lease() != 0 && after.lease() == change.leaseBefore();
        operation
            .getRequestPutBuilder()
            .setKey(change.key())
            .setValue(store.value(after))
            .setIgnoreLease(keepsLease)
            .setLease(keepsLease ? 0 : after.lease());
      }
      txn.addSuccess(operation);
    }
    return txn.build();
  }
}
