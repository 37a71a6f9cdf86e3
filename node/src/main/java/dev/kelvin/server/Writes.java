package dev.kelvin.server;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.check.RequestChecks;
import dev.kelvin.server.check.RequestMemory;
import dev.kelvin.server.check.SpaceQuota;
import dev.kelvin.server.check.WriteCost;
import dev.kelvin.server.check.WriteLoad;
import dev.kelvin.server.read.TxnRead;
import dev.kelvin.server.read.WriteResponseSizes;
import dev.kelvin.store.apply.ReadOnlyTxn;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.PutWithTtl;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.RevisionSkips;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks the requests that can change the store, and reserves the memory for their responses.
 * {@link Proposals} takes them from there. The methods must be called on the executor of the
 * exchange, and do not block. A payload is the encoded request. It is kept, not copied.
 */
@NullMarked
public final class Writes {
  /** A change that a primary has taken grows on its way. The transport limits its size. */
  private static final Limits MIRRORED = new Limits(Integer.MAX_VALUE, 1);

  /** What the backup agent needs to confirm or to fence a primary. */
  private static final Set<CommandKind> OF_AGENTS =
      EnumSet.of(CommandKind.HOLD, CommandKind.STANDBY);

  private final Node node;
  private final Limits limits;
  private final Admission admission;
  private final Reads reads;
  private final Proposals proposals;

  Writes(Node node, Limits limits, Admission admission, Reads reads, Proposals proposals) {
    this.node = node;
    this.limits = limits;
    this.admission = admission;
    this.reads = reads;
    this.proposals = proposals;
  }

  public void put(PutRequest put, byte[] payload, Exchange exchange) {
    var write =
        new Write(CommandKind.PUT, admission.open(put, exchange), payload, SpaceQuota.cost(put));
    propose(
        write,
        RequestChecks.put(put),
        put.getPrevKv() ? (measure, most) -> WriteResponseSizes.length(measure, put, most) : null,
        exchange);
  }

  /**
   * Puts a key with a time to live. The key lives for exactly this time, even if it is shorter than
   * the shortest TTL of a lease. It gets a lease of its own, which ends with the key ({@link
   * PutWithTtl}).
   *
   * @param request has no lease and no other option
   * @param seconds at least 1
   */
  public void put(PutRequest request, long seconds, Exchange exchange) {
    var error = RequestChecks.put(request);
    if (error == null && seconds > Lease.MAX_TTL) {
      error = ApiError.TTL_TOO_LARGE;
    }
    var leased = request.toBuilder().setLease(LeaseRequests.newId()).build();
    propose(
        CommandKind.TIMED_PUT,
        leased,
        new PutWithTtl(seconds, leased).encode(),
        error,
        SpaceQuota.cost(leased) + SpaceQuota.LEASE_BYTES,
        exchange);
  }

  public void delete(DeleteRangeRequest delete, byte[] payload, Exchange exchange) {
    propose(
        new Write(CommandKind.DELETE_RANGE, admission.open(delete, exchange), payload, 0),
        RequestChecks.delete(delete),
        (measure, most) -> WriteResponseSizes.length(measure, delete, most),
        exchange);
  }

  /** Carries out a transaction. One without a write is a read, and does not pass the log. */
  public void txn(TxnRequest txn, byte[] payload, Exchange exchange) {
    var request = admission.open(txn, exchange);
    var fault = RequestChecks.txn(txn, limits.maxTxnOps());
    WriteResponseSizes.Answer answer =
        (measure, most) -> WriteResponseSizes.length(measure, txn, most);
    if (!ReadOnlyTxn.isRead(txn)) {
      var write = new Write(CommandKind.TXN, request, payload, SpaceQuota.cost(txn));
      propose(write, fault, answer, exchange);
      return;
    }
    reads.read(
        request,
        ReadOnlyTxn.isSerializable(txn),
        fault == null ? WriteCost.of(payload).refusal(limits) : fault,
        exchange,
        checked ->
            TxnRead.start(
                request.share().ranges,
                txn,
                checked,
                () -> reserve(request, answer, checked, measured -> scan(request, measured))));
  }

  private static void scan(Request<TxnRequest> request, Exchange exchange) {
    var store = request.share().store;
    store.inPool(Effort.LONG, exchange, reader -> exchange.charge(reader.txn(request.message())));
  }

  /**
   * Compacts the history. A physical compaction is answered when this node has removed the rows.
   */
  public void compact(CompactionRequest request, Exchange exchange) {
    admission.linearizable(request, exchange, () -> compactAsMeant(request, exchange));
  }

  /** The log has the revision that was meant, so that all releases apply it alike. */
  private void compactAsMeant(CompactionRequest request, Exchange exchange) {
    long revision =
        node.member()
            .map(member -> RevisionSkips.of(member.reader().journal()))
            .orElse(RevisionSkips.NONE)
            .meantByCompaction(request.getRevision());
    if (revision < Math.min(1, request.getRevision())) {
      exchange.refuse(ApiError.COMPACTED);
      return;
    }
    var meant = request.toBuilder().setRevision(revision).build();
    var answered =
        request.getPhysical() ? new PhysicalCompaction(exchange, node, revision) : exchange;
    propose(CommandKind.COMPACT, meant, meant.toByteArray(), null, answered);
  }

  public void alarm(AlarmRequest request, byte[] payload, Exchange exchange) {
    if (request.getAction() == AlarmRequest.AlarmAction.GET) {
      reads.alarms(request, exchange);
    } else {
      admission.linearizable(
          request, exchange, () -> propose(CommandKind.ALARM, request, payload, null, exchange));
    }
  }

  /** Proposes a request that takes nothing of the space quota. */
  public void propose(
      CommandKind kind,
      MessageLite request,
      byte[] payload,
      @Nullable ApiError fault,
      Exchange exchange) {
    propose(kind, request, payload, fault, 0, exchange);
  }

  /**
   * @param request tells which rights the client needs
   * @param fault error of the request that was found before; null for none
   * @param quotaBytes what the request takes of the space quota
   */
  void propose(
      CommandKind kind,
      MessageLite request,
      byte[] payload,
      @Nullable ApiError fault,
      long quotaBytes,
      Exchange exchange) {
    propose(
        new Write(kind, admission.open(request, exchange), payload, quotaBytes),
        fault,
        null,
        exchange);
  }

  /**
   * @param answer measures the response of a write that also reads
   */
  private void propose(
      Write write,
      @Nullable ApiError fault,
      WriteResponseSizes.@Nullable Answer answer,
      Exchange exchange) {
    check(
        write,
        fault,
        exchange,
        () -> {
          if (answer == null) {
            proposals.add(write, exchange);
          } else {
            reserve(write.request(), answer, exchange, measured -> proposals.add(write, measured));
          }
        });
  }

  /** Runs an action if this node takes a request, and its client may make it. */
  private void check(Write write, @Nullable ApiError fault, Exchange exchange, Runnable action) {
    var request = write.request();
    var error = admission.admit(exchange, false);
    if (error == null && !OF_AGENTS.contains(write.kind()) && admission.isUnconfirmed()) {
      error = ApiError.UNCONFIRMED;
    }
    if (error == null) {
      error = fault;
    }
    if (error == null) {
      error = WriteCost.of(write.payload()).refusal(isMirrored(write) ? MIRRORED : limits);
    }
    if (error == null) {
      error = WriteLoad.refusal(request.description(), limits);
    }
    if (error == null) {
      error = Admission.readRefusal(request, exchange);
    }
    if (error == null) {
      admission.require(request, exchange, action);
    } else {
      exchange.refuse(error);
    }
  }

  private static boolean isMirrored(Write write) {
    return write.request().message() instanceof ReplayRequest replay && replay.hasMirror();
  }

  /** If the response may be long, the request first waits until there is enough memory for it. */
  private void reserve(
      Request<?> request,
      WriteResponseSizes.Answer answer,
      Exchange exchange,
      Consumer<Exchange> write) {
    int waiting = RequestMemory.size(request.message());
    var member = node.member();
    if (member.isEmpty()) {
      write.accept(exchange);
      return;
    }
    var responses = request.share().responses;
    long length = WriteResponseSizes.shortLength(answer, member.get().reader());
    if (length >= 0) {
      responses.reserve(length, Effort.BRIEF, waiting, exchange, write);
    } else {
      responses.measure(
          (now, most, effort) -> WriteResponseSizes.length(answer, now, most, effort),
          exchange.takesPieces(),
          Effort.BRIEF,
          waiting,
          exchange,
          write);
    }
  }
}
