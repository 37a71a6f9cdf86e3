package dev.kelvin.api;

import com.google.protobuf.MessageLite;
import dev.kelvin.api.call.Answers;
import dev.kelvin.api.call.Exchange;
import dev.kelvin.api.call.InnerExchange;
import dev.kelvin.api.call.ReadPool;
import dev.kelvin.api.call.ResponseLimits;
import dev.kelvin.api.check.Access;
import dev.kelvin.api.check.CheckedRead;
import dev.kelvin.api.check.LeaseQuota;
import dev.kelvin.api.check.Limits;
import dev.kelvin.api.check.RequestChecks;
import dev.kelvin.api.check.RequestMemory;
import dev.kelvin.api.check.SpaceQuota;
import dev.kelvin.api.check.WriteCost;
import dev.kelvin.api.read.RangeRead;
import dev.kelvin.api.read.StoreReads;
import dev.kelvin.api.read.WriteResponseSizes;
import dev.kelvin.api.read.WriteResponses;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Authenticator;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmResponse;
import dev.kelvin.proto.etcdserverpb.AlarmType;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.HashRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.replica.Replica;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.Reader;
import dev.kelvin.store.apply.ReadOnlyTxn;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.PutWithTtl;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Checks decoded requests and the rights of their clients, and passes them to the replica or
 * answers them from the store. The methods must be called on the executor of the exchange, and do
 * not block.
 */
public final class RequestHandler {

  private final Node node;
  private final Limits limits;
  private final Shares shares;
  private final Proposals proposals;
  private final SpaceQuota quota;

  private final Access access;

  public RequestHandler(
      Node node,
      Limits limits,
      ReadPool pool,
      ResponseLimits answers,
      Authenticator authenticator) {
    this.node = node;
    this.limits = limits;

    access = new Access(node, authenticator);
    shares = new Shares(node, access, limits, pool, answers);
    quota = new SpaceQuota(node, limits.quotaBytes(), System::nanoTime);
    proposals = new Proposals(node, access, quota, new LeaseQuota(answers.memory()));
  }

  /** The limits for requests of clients. */
  public Limits limits() {
    return limits;
  }

  /** Tells what clients may do. */
  public Access access() {
    return access;
  }

  /** For requests that were admitted already. */
  StoreReads store(Exchange exchange) {
    return shares.of(exchange).store;
  }

  public Shares shares() {
    return shares;
  }

  public Pools memory() {
    return shares.common().memory();
  }

  /** Tells the trace of an exchange its request. Of the steps of a request, the first counts. */
  public void describe(MessageLite request, Exchange exchange) {
    access.describe(request, exchange.trace(), exchange.caller());
  }

  /**
   * Runs an action if the client may make a request. Before a client is refused, this node catches
   * up with the latest rights.
   */
  public void require(MessageLite request, Exchange exchange, Runnable action) {
    describe(request, exchange);
    if (access.refusal(request, exchange.caller()) == null) {
      action.run();
      return;
    }
    var doubtful = shares.of(exchange).memory().pool(Pool.REQUESTS).reserveSmall();
    if (!doubtful.admit(RequestMemory.size(request))) {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
      return;
    }
    barrier(
        new InnerExchange<>(
            exchange.executor(),
            exchange.caller(),
            RangeResponse.class,
            _ -> {},
            error -> {
              doubtful.close();
              exchange.refuse(error);
            }),
        () -> {
          doubtful.close();
          Answers.guarded(exchange, () -> runIfAllowed(request, exchange, action));
        });
  }

  /**
   * As {@link #require}, for a change of members. The cluster does not check its client again, so
   * this node catches up first, unless it knows of no user. A node that cannot apply its log can
   * then still pass the change on.
   */
  public void requireRoot(MessageLite request, Exchange exchange, Runnable action) {
    describe(request, exchange);
    if (access.state().used()) {
      barrier(exchange, () -> runIfAllowed(request, exchange, action));
    } else {
      action.run();
    }
  }

  private void runIfAllowed(MessageLite request, Exchange exchange, Runnable action) {
    var refusal = access.refusal(request, exchange.caller());
    if (refusal == null) {
      action.run();
    } else {
      exchange.refuse(refusal);
    }
  }

  /**
   * Runs an action that answers a write, or refuses the write if there is no memory. For a server
   * that keeps data until then, beside the proposal, and also if the client is gone.
   */
  public void hold(int keptBytes, Exchange exchange, Consumer<Exchange> action) {
    shares.of(exchange).decoded.hold(keptBytes, exchange, action);
  }

  public void range(RangeRequest request, Exchange exchange) {
    read(
        request,
        exchange,
        checked -> RangeRead.whole(shares.of(exchange).ranges, request, checked));
  }

  /** Runs an action at a time at which the client may read the keys. */
  private void read(RangeRequest request, Exchange exchange, Consumer<Exchange> action) {
    describe(request, exchange);
    var serializable = request.getSerializable();
    var error = admit(exchange, serializable);
    if (error == null) {
      error = RequestChecks.range(request);
    }
    if (error != null) {
      exchange.refuse(error);
    } else if (serializable) {
      checkedRead(request, exchange, action);
    } else {
      shares
          .of(exchange)
          .decoded
          .hold(request, exchange, held -> barrier(held, () -> checkedRead(request, held, action)));
    }
  }

  private void checkedRead(MessageLite request, Exchange exchange, Consumer<Exchange> action) {
    var state = access.state();
    if (!state.enabled()) {
      action.accept(exchange);
      return;
    }
    var refusal = access.refusal(request, exchange.caller());
    if (refusal == null) {
      action.accept(new CheckedRead(request, exchange, access, state));
    } else {
      exchange.refuse(refusal);
    }
  }

  /**
   * Reads the first keys of a range, as {@link Reader#cursor} describes it.
   *
   * @param maxBytes the page ends when its keys and values reach this size
   */
  public void page(RangeRequest request, long maxBytes, Exchange exchange) {
    read(
        request,
        exchange,
        checked ->
            new RangeRead(
                    shares.of(exchange).ranges, request, () -> maxBytes, Pool.RESPONSES, checked)
                .start());
  }

  /**
   * @param payload the encoded request; kept, not copied
   */
  public void put(PutRequest request, byte[] payload, Exchange exchange) {
    long cost = SpaceQuota.cost(request);
    var fault = RequestChecks.put(request);
    if (request.getPrevKv()) {
      proposeReading(
          CommandKind.PUT,
          request,
          payload,
          fault,
          cost,
          exchange,
          (measure, most) -> WriteResponseSizes.length(measure, request, most));
    } else {
      propose(CommandKind.PUT, request, payload, fault, cost, exchange);
    }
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
    if (error == null && seconds > LeaseRequests.MAX_TTL) {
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

  /**
   * @param payload the encoded request; kept, not copied
   */
  public void delete(DeleteRangeRequest request, byte[] payload, Exchange exchange) {
    proposeReading(
        CommandKind.DELETE_RANGE,
        request,
        payload,
        RequestChecks.delete(request),
        0,
        exchange,
        (measure, most) -> WriteResponseSizes.length(measure, request, most));
  }

  /**
   * Carries out a transaction. One that only reads ranges of keys is a linearizable read, so that
   * writes do not wait for it. All others go through the log, in batches.
   *
   * @param payload the encoded request; kept, not copied
   */
  public void txn(TxnRequest request, byte[] payload, Exchange exchange) {
    var fault = RequestChecks.txn(request, limits.maxTxnOps());
    WriteResponseSizes.Answer answer =
        (measure, most) -> WriteResponseSizes.length(measure, request, most);
    if (refusal(exchange, fault, payload) == null && ReadOnlyTxn.onlyScans(request)) {
      require(
          request,
          exchange,
          () ->
              shares
                  .of(exchange)
                  .decoded
                  .hold(request, exchange, held -> scan(request, answer, held)));
    } else {
      long cost = quota.on() ? SpaceQuota.cost(request) : 0;
      proposeReading(CommandKind.TXN, request, payload, fault, cost, exchange, answer);
    }
  }

  private void scan(TxnRequest request, WriteResponseSizes.Answer answer, Exchange exchange) {
    Consumer<Exchange> read =
        checked ->
            store(exchange)
                .inPool(Effort.LONG, checked, reader -> checked.charge(reader.txn(request)));
    barrier(
        exchange,
        () -> reserve(request, exchange, answer, measured -> checkedRead(request, measured, read)));
  }

  /**
   * Proposes a write that also reads. If its response may be long, the write first waits until
   * there is enough memory for the response.
   */
  private void proposeReading(
      CommandKind kind,
      MessageLite request,
      byte[] payload,
      ApiError fault,
      long cost,
      Exchange exchange,
      WriteResponseSizes.Answer answer) {
    describe(request, exchange);
    boolean admitted = fault == null && admit(exchange, false) == null;
    Consumer<Exchange> write = measured -> propose(kind, request, payload, fault, cost, measured);
    if (admitted) {
      require(request, exchange, () -> reserve(request, exchange, answer, write));
    } else {
      write.accept(exchange);
    }
  }

  private void reserve(
      MessageLite request,
      Exchange exchange,
      WriteResponseSizes.Answer answer,
      Consumer<Exchange> write) {
    int waiting = RequestMemory.size(request);
    var member = node.member();
    if (member.isEmpty()) {
      write.accept(exchange);
      return;
    }
    long length = WriteResponseSizes.shortLength(answer, member.get().reader());
    if (length >= 0) {
      shares.of(exchange).responses.reserve(length, Effort.BRIEF, waiting, exchange, write);
    } else {
      shares
          .of(exchange)
          .responses
          .measure(
              (now, most, effort) -> WriteResponseSizes.length(answer, now, most, effort),
              Effort.BRIEF,
              waiting,
              exchange,
              write);
    }
  }

  /**
   * Compacts the history. A physical compaction is answered when this node has removed the rows.
   *
   * @param payload the encoded request; kept, not copied
   */
  public void compact(CompactionRequest request, byte[] payload, Exchange exchange) {
    var answered =
        request.getPhysical()
            ? new PhysicalCompaction(exchange, node, request.getRevision())
            : exchange;
    linearizable(
        request, answered, () -> propose(CommandKind.COMPACT, request, payload, null, answered));
  }

  /**
   * @param payload the encoded request; kept, not copied
   */
  public void alarm(AlarmRequest request, byte[] payload, Exchange exchange) {
    if (request.getAction() == AlarmRequest.AlarmAction.GET) {
      linearizable(
          request,
          exchange,
          () -> store(exchange).read(exchange, reader -> alarms(request, reader)));
    } else {
      linearizable(
          request, exchange, () -> propose(CommandKind.ALARM, request, payload, null, exchange));
    }
  }

  private static Outcome alarms(AlarmRequest request, Reader reader) {
    var response =
        AlarmResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(reader.revision()));
    for (var alarm : reader.alarms()) {
      if (request.getAlarm() == AlarmType.NONE || request.getAlarmValue() == alarm.type()) {
        response.addAlarms(alarm.toMember());
      }
    }
    return new Outcome.Done(response.build());
  }

  public void hash(HashKVRequest request, Exchange exchange) {
    hash(request, exchange, reader -> reader.hash(request));
  }

  /** Hashes everything that this node has applied. */
  public void hash(HashRequest request, Exchange exchange) {
    hash(request, exchange, Reader::hash);
  }

  private void hash(MessageLite request, Exchange exchange, Function<Reader, Outcome> work) {
    var error = admit(exchange, false);
    if (error != null) {
      exchange.refuse(error);
    } else {
      require(request, exchange, () -> store(exchange).wholeInPool(exchange, work));
    }
  }

  /**
   * Runs the action on the exchange's executor, at a point in time at which a local read is
   * linearizable, if the client may make the request.
   */
  public void linearizable(MessageLite request, Exchange exchange, Runnable action) {
    describe(request, exchange);
    var error = admit(exchange, false);
    if (error != null) {
      exchange.refuse(error);
    } else {
      barrier(exchange, () -> runIfAllowed(request, exchange, action));
    }
  }

  /**
   * Checks whether this node takes a request now.
   *
   * @param learnerToo whether a learner can serve the request
   * @return the error, or null
   */
  public ApiError admit(Exchange exchange, boolean learnerToo) {
    return admit(exchange.requiresLeader(), learnerToo);
  }

  /** As {@link #admit(Exchange, boolean)}, for a stream. */
  public ApiError admit(boolean requiresLeader, boolean learnerToo) {
    switch (node.state()) {
      case WAITING -> {
        return ApiError.WAITING;
      }
      case STARTING -> {
        return ApiError.STARTING;
      }
      case DAMAGED -> {
        return ApiError.DAMAGED;
      }
      case REMOVED -> {
        return ApiError.REMOVED;
      }
      case STOPPING -> {
        return ApiError.STOPPED;
      }
      case LEARNER -> {
        if (!learnerToo) {
          return ApiError.LEARNER;
        }
      }
      case VOTER -> {}
    }
    var member = node.member();
    if (member.isEmpty()) {
      return ApiError.STOPPED;
    }
    return requiresLeader && member.get().replica().status().leader() == 0
        ? ApiError.NO_LEADER
        : null;
  }

  /** Proposes a request that takes nothing of the space quota. */
  public void propose(
      CommandKind kind, MessageLite request, byte[] payload, ApiError fault, Exchange exchange) {
    propose(kind, request, payload, fault, 0, exchange);
  }

  /**
   * @param request tells which rights the client needs
   * @param payload what is proposed
   * @param fault error of the request that was found before; null for none
   * @param cost bytes that the request takes of the space quota
   */
  void propose(
      CommandKind kind,
      MessageLite request,
      byte[] payload,
      ApiError fault,
      long cost,
      Exchange exchange) {
    describe(request, exchange);
    var error = refusal(exchange, fault, payload);
    if (error != null) {
      exchange.refuse(error);
    } else {
      var share = shares.of(exchange);
      require(
          request,
          exchange,
          () ->
              share.write(
                  request,
                  payload.length,
                  exchange,
                  turn -> proposals.submit(kind, payload, cost, share.tenant(), turn)));
    }
  }

  /** Returns why this node does not take a request, whoever makes it; null if it does. */
  private ApiError refusal(Exchange exchange, ApiError fault, byte[] payload) {
    var error = admit(exchange, false);
    if (error == null) {
      error = fault;
    }
    return error == null ? WriteCost.of(payload).refusal(limits) : error;
  }

  /** As {@link #linearizable}, for a request that was admitted already, whoever makes it. */
  public void barrier(Exchange exchange, Runnable action) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
      return;
    }
    var replica = member.get().replica();
    replica.barrier(
        exchange.executor(),
        new Replica.Barrier() {
          @Override
          public void reached() {
            Answers.guarded(exchange, action);
          }

          @Override
          public void failed(Replica.Failure failure) {
            exchange.refuse(failure.error());
          }
        });
  }

  /** As {@link WriteResponses#measure}. */
  void reserve(ToLongFunction<Reader> length, Exchange exchange, Runnable then) {
    shares
        .of(exchange)
        .responses
        .measure(
            (reader, _, _) -> length.applyAsLong(reader),
            Effort.SHORT,
            0,
            exchange,
            _ -> then.run());
  }

  /** As {@link WriteResponses#reserve}. A longer response needs {@link Exchange#charge}. */
  void reserve(long usualBytes, Exchange exchange, Consumer<Exchange> read) {
    shares.of(exchange).responses.reserve(usualBytes, Effort.SHORT, 0, exchange, read);
  }
}
