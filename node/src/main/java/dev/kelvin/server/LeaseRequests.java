package dev.kelvin.server;

import dev.kelvin.auth.KeyRanges;
import dev.kelvin.error.ApiError;
import dev.kelvin.lease.LeaseQuery;
import dev.kelvin.lease.LeaseTimes;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesResponse;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseStatus;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ForwardingExchange;
import dev.kelvin.server.check.SpaceQuota;
import dev.kelvin.store.Reader;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Handles lease requests. Chooses lease IDs and applies the limits for a TTL before a request
 * enters the log, so that all members apply the same values. The methods must be called on the
 * executor of the exchange, and do not block.
 */
public final class LeaseRequests {
  /** The most bytes that one lease takes in the response that lists all leases. */
  private static final long LEASE_LENGTH = 13;

  private final Node node;
  private final RequestHandler requests;
  private final long minTtl;

  public LeaseRequests(Node node, RequestHandler requests, Duration electionTimeout) {
    this.node = node;
    this.requests = requests;
    minTtl = minTtl(electionTimeout);
  }

  /**
   * The shortest TTL, in seconds: 1.5 election timeouts, rounded up, as in etcd. So a lease
   * outlasts one election.
   */
  static long minTtl(Duration electionTimeout) {
    return Math.ceilDiv(electionTimeout.toMillis() * 3, 2000L);
  }

  /**
   * Returns a random ID for a lease whose client gave none. If a lease with this ID exists, the
   * cluster refuses the grant.
   */
  static long newId() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }

  public void grant(LeaseGrantRequest request, Exchange exchange) {
    var error = requests.admission().admit(exchange, false);
    if (error != null) {
      exchange.refuse(error);
    } else if (request.getTTL() > Lease.MAX_TTL) {
      requests
          .admission()
          .require(request, exchange, () -> exchange.refuse(ApiError.TTL_TOO_LARGE));
    } else {
      propose(request, exchange);
    }
  }

  private void propose(LeaseGrantRequest request, Exchange exchange) {
    var settled =
        LeaseGrantRequest.newBuilder()
            .setTTL(Math.max(request.getTTL(), minTtl))
            .setID(request.getID() == 0 ? newId() : request.getID())
            .build();
    requests
        .writes()
        .propose(
            CommandKind.LEASE_GRANT,
            settled,
            settled.toByteArray(),
            null,
            SpaceQuota.LEASE_BYTES,
            new Grant(settled, exchange));
  }

  /** Notes who gets a lease. */
  private final class Grant implements ForwardingExchange {
    private final LeaseGrantRequest request;
    private final Exchange exchange;

    Grant(LeaseGrantRequest request, Exchange exchange) {
      this.request = request;
      this.exchange = exchange;
    }

    @Override
    public Exchange exchange() {
      return exchange;
    }

    @Override
    public void done(Outcome outcome) {
      var user = requests.access().user(exchange.caller());
      node.member()
          .map(LocalMember::leaseHolders)
          .ifPresent(
              holders ->
                  holders.granted(
                      request.getID(),
                      request.getTTL(),
                      holders.holder(user, exchange.trace().address(), Optional.empty())));
      exchange.done(outcome);
    }
  }

  /**
   * @param payload the encoded request; kept, not copied
   */
  public void revoke(LeaseRevokeRequest request, byte[] payload, Exchange exchange) {
    requests.writes().propose(CommandKind.LEASE_REVOKE, request, payload, null, exchange);
  }

  public void timeToLive(LeaseTimeToLiveRequest request, Exchange exchange) {
    var error = requests.admission().admit(exchange, false);
    if (error != null) {
      exchange.refuse(error);
    } else {
      requests.admission().require(request, exchange, () -> tell(request, exchange));
    }
  }

  private void tell(LeaseTimeToLiveRequest request, Exchange exchange) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
      return;
    }
    var times = member.get().leaseTimes();
    times.ask(
        new LeaseQuery(request.getID(), false),
        true,
        exchange.executor(),
        new LeaseTimes.Answer() {
          @Override
          public void done(LeaseQuery.Times known) {
            if (known.seconds() >= 0 && request.getKeys()) {
              withKeys(request.getID(), known, exchange);
            } else {
              requests
                  .store(exchange)
                  .read(exchange, reader -> answer(request.getID(), known, reader));
            }
          }

          @Override
          public void refused(ApiError refusal) {
            exchange.refuse(refusal);
          }
        });
  }

  private static Outcome answer(long lease, LeaseQuery.Times known, Reader reader) {
    return new Outcome.Done(times(lease, known, reader.revision()).build());
  }

  private static LeaseTimeToLiveResponse.Builder times(
      long lease, LeaseQuery.Times known, long revision) {
    return LeaseTimeToLiveResponse.newBuilder()
        .setHeader(header(revision))
        .setID(lease)
        .setTTL(known.seconds())
        .setGrantedTTL(known.granted());
  }

  private void withKeys(long lease, LeaseQuery.Times known, Exchange exchange) {
    requests
        .admission()
        .barrier(
            exchange,
            () ->
                requests.reserve(
                    reader -> reader.leaseKeysLength(lease),
                    exchange,
                    () ->
                        requests
                            .store(exchange)
                            .inPool(
                                Effort.SHORT,
                                exchange,
                                reader -> withKeys(lease, known, exchange, reader))));
  }

  private Outcome withKeys(long lease, LeaseQuery.Times known, Exchange exchange, Reader reader) {
    var found = reader.leaseKeys(lease);
    if (found == null) {
      // The lease has ended since its time was read.
      return answer(lease, new LeaseQuery.Times(-1, 0), reader);
    }
    var rights = requests.access().rights(exchange.caller());
    var readable = rights.readable();
    return readable == KeyRanges.ALL || found.keys().stream().allMatch(readable::contains)
        ? new Outcome.Done(times(lease, known, found.revision()).addAllKeys(found.keys()).build())
        : new Outcome.Failed(rights.denial());
  }

  /**
   * Checks whether the client may renew leases. As in etcd, it must have the right to write all
   * keys of a lease.
   *
   * @param renew gets the leases before the first that the client may not renew. If there is such a
   *     lease, the exchange is then refused.
   */
  public void checkRenewals(List<Long> leases, Exchange exchange, Consumer<List<Long>> renew) {
    if (requests.admission().roleRefusal() == null) {
      checkRights(leases, exchange, renew);
    } else {
      requests.admission().primaryBarrier(exchange, () -> checkRights(leases, exchange, renew));
    }
  }

  private void checkRights(List<Long> leases, Exchange exchange, Consumer<List<Long>> renew) {
    requests
        .admission()
        .require(
            LeaseKeepAliveRequest.getDefaultInstance(),
            exchange,
            () -> {
              var rights = requests.access().rights(exchange.caller());
              if (rights.writable() == KeyRanges.ALL) {
                renew.accept(leases);
                return;
              }
              // A lease would end if the reads of others kept it from being renewed.
              requests
                  .store(exchange)
                  .resume(
                      Effort.BRIEF,
                      exchange,
                      reader -> reader.leasesWithin(leases, rights.writable()),
                      allowed -> {
                        renew.accept(leases.subList(0, allowed));
                        if (allowed < leases.size()) {
                          exchange.refuse(rights.denial());
                        }
                      });
            });
  }

  /** As in etcd, only who may read the keys of all leases gets the list. */
  public void leases(LeaseLeasesRequest request, Exchange exchange) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () -> {
              var rights = requests.access().rights(exchange.caller());
              if (rights.readable() == KeyRanges.ALL) {
                reserveList(exchange);
              } else {
                requests
                    .store(exchange)
                    .wholeInPool(
                        exchange,
                        reader -> {
                          var leases = reader.leases().stream().map(Lease::id).toList();
                          return reader.leasesWithin(leases, rights.readable()) == leases.size();
                        },
                        allowed -> {
                          if (allowed) {
                            reserveList(exchange);
                          } else {
                            exchange.refuse(rights.denial());
                          }
                        });
              }
            });
  }

  private void reserveList(Exchange exchange) {
    requests.reserve(
        reader -> LEASE_LENGTH * reader.leases().size(), exchange, () -> list(exchange));
  }

  private void list(Exchange exchange) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
      return;
    }
    var reader = member.get().reader();
    var times = member.get().leaseTimes();
    long revision = reader.revision();
    times.inOrder(
        () -> exchange.gone() ? List.of() : reader.leases(),
        exchange.executor(),
        leases -> {
          var response = LeaseLeasesResponse.newBuilder().setHeader(header(revision));
          for (var lease : leases) {
            response.addLeases(LeaseStatus.newBuilder().setID(lease.id()));
          }
          exchange.done(new Outcome.Done(response.build()));
        });
  }

  private static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }
}
