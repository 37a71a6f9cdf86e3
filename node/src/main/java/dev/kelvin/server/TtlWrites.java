package dev.kelvin.server;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantResponse;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ForwardingExchange;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.store.model.Outcome;

/**
 * Conditional writes of a key with a time to live. A lease is granted first, and the write attaches
 * the key to it. A put without a condition does not need this class: {@link Writes#put(PutRequest,
 * long, Exchange)}.
 *
 * <p>If the condition fails, nothing was written, and the lease is revoked. If it is not known
 * whether the write is in the log, the lease stays until it expires, because the key may be
 * attached to it.
 */
public final class TtlWrites {
  // gRPC status codes that do not tell whether a request was carried out.
  private static final int INTERNAL = 13;
  private static final int UNAVAILABLE = 14;

  /** The write that a caller makes once the lease is granted. */
  public interface Write {
    /**
     * @param lease the lease to attach keys to
     * @param ttl seconds for which the lease was granted: the requested time, or the shortest TTL
     * @param exchange must be answered with the outcome of a transaction that attaches a key to the
     *     lease if its condition holds
     */
    void with(long lease, long ttl, Exchange exchange);
  }

  private final LeaseRequests leases;

  public TtlWrites(LeaseRequests leases) {
    this.leases = leases;
  }

  /**
   * Must be called on the executor of the exchange. Does not block.
   *
   * @param ttl seconds, at least 1
   * @param write called on the executor of the exchange if the lease was granted
   */
  public void write(long ttl, Exchange exchange, Write write) {
    if (ttl < 1) {
      throw new IllegalArgumentException("no time to live: " + ttl);
    }
    leases.grant(
        LeaseGrantRequest.newBuilder().setTTL(ttl).build(),
        new InnerExchange<>(
            exchange.executor(),
            exchange.caller(),
            LeaseGrantResponse.class,
            granted ->
                write.with(
                    granted.getID(), granted.getTTL(), new Leased(exchange, granted.getID())),
            exchange::refuse));
  }

  private void revoke(long lease, Exchange exchange) {
    var revocation = LeaseRevokeRequest.newBuilder().setID(lease).build();
    // Nobody waits for the result. A lease that cannot be revoked expires.
    leases.revoke(
        revocation,
        revocation.toByteArray(),
        new InnerExchange<>(
            exchange.executor(), exchange.caller(), LeaseRevokeResponse.class, _ -> {}, _ -> {}));
  }

  /** The caller's exchange. Revokes the lease if nothing was written. */
  private final class Leased implements ForwardingExchange {
    private final Exchange exchange;
    private final long lease;

    Leased(Exchange exchange, long lease) {
      this.exchange = exchange;
      this.lease = lease;
    }

    @Override
    public Exchange exchange() {
      return exchange;
    }

    /** The outcome is needed without the client, too: it tells whether to revoke the lease. */
    @Override
    public boolean gone() {
      return false;
    }

    @Override
    public void done(Outcome outcome) {
      if (outcome instanceof Outcome.Done(TxnResponse response) && !response.getSucceeded()) {
        revoke(lease, exchange);
      }
      exchange.done(outcome);
    }

    @Override
    public void refuse(ApiError error) {
      if (error.equals(ApiError.LEASE_NOT_FOUND)) {
        // The lease expired before the write was applied.
        exchange.refuse(ApiError.TIMEOUT);
        return;
      }
      if (error.code() != UNAVAILABLE && error.code() != INTERNAL) {
        revoke(lease, exchange);
      }
      exchange.refuse(error);
    }
  }
}
