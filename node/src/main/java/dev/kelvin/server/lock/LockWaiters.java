package dev.kelvin.server.lock;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.watch.WatchSink;
import dev.kelvin.watch.WatchStream;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/**
 * The callers that wait at this node for a lock or an election, and the code that both services
 * share.
 */
public final class LockWaiters {
  /**
   * TTL in seconds, as in etcd, of the lease that a caller gets if it gave none. Nobody renews such
   * a lease.
   */
  private static final long TTL = 60;

  private final Node node;
  private final RequestHandler requests;
  private final LeaseRequests leases;
  private final LongFunction<ResponseHeader> header;

  /** Bounded by the number of calls that the connections can have in progress. */
  private final Set<LockWaiter> waiting = ConcurrentHashMap.newKeySet();

  private final SharedLockKeys keys = new SharedLockKeys();
  private volatile boolean stopping;

  /**
   * @param header makes the header of a response from the revision of the store
   */
  public LockWaiters(
      Node node,
      RequestHandler requests,
      LeaseRequests leases,
      LongFunction<ResponseHeader> header) {
    this.node = node;
    this.requests = requests;
    this.leases = leases;
    this.header = header;
  }

  /** Returns whether this node takes the call. If not, the call has been refused. */
  boolean admitted(Exchange exchange) {
    var error = requests.admission().admit(exchange, false);
    if (error == null && stopping) {
      error = ApiError.STOPPED;
    }
    if (error != null) {
      exchange.refuse(error);
    }
    return error == null;
  }

  /** Enters a queue, and calls back when the caller is first. */
  void claim(Exchange exchange, LockWaiter.Terms terms, Consumer<LockWaiter.Place> won) {
    var claim = new LockWaiter(this, keys, requests, exchange, terms, won);
    waiting.add(claim);
    exchange.whenAbandoned(claim::finish);
    claim.begin();
  }

  /** Opens a stream of watches; empty if the store is closed. */
  Optional<WatchStream> open(WatchSink sink) {
    return node.member().flatMap(member -> member.watches().open(sink));
  }

  /**
   * Passes on the given lease, or a new one if it is 0.
   *
   * @param keptBytes memory that {@code next} keeps until it has run
   */
  void withLease(
      long lease, int keptBytes, Exchange exchange, Consumer<ApiError> refused, LongConsumer next) {
    if (lease != 0) {
      next.accept(lease);
    } else {
      requests.hold(
          keptBytes,
          new InnerExchange<>(
              exchange.executor(),
              exchange.caller(),
              LeaseGrantResponse.class,
              granted -> next.accept(granted.getID()),
              refused),
          held -> leases.grant(LeaseGrantRequest.newBuilder().setTTL(TTL).build(), held));
    }
  }

  /** Makes one step of a call. If the step is refused, the call is refused, too. */
  <M extends MessageLite> InnerExchange<M> step(
      Exchange exchange, Class<M> answer, Consumer<M> next) {
    return new InnerExchange<>(
        exchange.executor(), exchange.caller(), answer, next, refusal(exchange));
  }

  static Consumer<ApiError> refusal(Exchange exchange) {
    return error -> exchange.refuse(error.ofInnerRequest());
  }

  ResponseHeader header(ResponseHeader ofStep) {
    return header(ofStep.getRevision());
  }

  ResponseHeader header(long revision) {
    return header.apply(revision);
  }

  static void answer(Exchange exchange, MessageLite response) {
    exchange.done(new Outcome.Done(response));
  }

  void remove(LockWaiter claim) {
    waiting.remove(claim);
  }

  /** Whether this node stops. Callers then keep their places in the queues. */
  boolean stopping() {
    return stopping;
  }

  /**
   * Ends all waiting calls because this node stops. The keys stay in the queues, so that the
   * callers can go on waiting at another node.
   */
  public void stop() {
    stopping = true;
    waiting.forEach(LockWaiter::stopSoon);
  }
}
