package dev.kelvin.server.lock;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.CampaignResponse;
import dev.kelvin.proto.v3electionpb.LeaderKey;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.LeaderResponse;
import dev.kelvin.proto.v3electionpb.ProclaimRequest;
import dev.kelvin.proto.v3electionpb.ProclaimResponse;
import dev.kelvin.proto.v3electionpb.ResignRequest;
import dev.kelvin.proto.v3electionpb.ResignResponse;
import dev.kelvin.server.Admission;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.InnerExchange;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Handles the requests of etcd's election service. The methods must be called on the executor of
 * the exchange, and do not block.
 */
public final class ElectionRequests {
  private final LockWaiters claims;
  private final RequestHandler requests;

  public ElectionRequests(LockWaiters claims, RequestHandler requests) {
    this.claims = claims;
    this.requests = requests;
  }

  public Admission admission() {
    return requests.admission();
  }

  public void campaign(CampaignRequest request, Exchange exchange) {
    requests.admission().describe(request, exchange);
    if (!claims.admitted(exchange)) {
      return;
    }
    claims.claim(
        exchange,
        new LockWaiter.Terms(
            request.getName(),
            request.getLease(),
            request.getValue(),
            true,
            ApiError.ELECTION_NOT_LEADER),
        place -> elected(request, place, exchange));
  }

  private void elected(CampaignRequest request, LockWaiter.Place place, Exchange exchange) {
    var leader =
        LeaderKey.newBuilder()
            .setName(request.getName())
            .setKey(place.key())
            .setRev(place.created())
            .setLease(place.lease());
    LockWaiters.answer(
        exchange,
        CampaignResponse.newBuilder()
            .setHeader(claims.header(place.entered()))
            .setLeader(leader)
            .build());
  }

  public void proclaim(ProclaimRequest request, Exchange exchange) {
    requests.admission().describe(request, exchange);
    if (!claims.admitted(exchange)) {
      return;
    }
    if (!request.hasLeader()) {
      exchange.refuse(ApiError.ELECTION_LEADER_MISSING);
      return;
    }
    var leader = request.getLeader();
    claims.withLease(
        leader.getLease(),
        request.getSerializedSize(),
        exchange,
        LockWaiters.refusal(exchange),
        lease ->
            txn(
                LockKeys.update(leader.getKey(), leader.getRev(), request.getValue(), lease),
                exchange,
                done -> proclaimed(done, exchange)));
  }

  private void proclaimed(TxnResponse done, Exchange exchange) {
    if (done.getSucceeded()) {
      LockWaiters.answer(
          exchange,
          ProclaimResponse.newBuilder().setHeader(claims.header(done.getHeader())).build());
    } else {
      exchange.refuse(ApiError.ELECTION_NOT_LEADER);
    }
  }

  public void resign(ResignRequest request, Exchange exchange) {
    requests.admission().describe(request, exchange);
    if (!claims.admitted(exchange)) {
      return;
    }
    if (!request.hasLeader()) {
      exchange.refuse(ApiError.ELECTION_LEADER_MISSING);
      return;
    }
    var leader = request.getLeader();
    // The result does not matter: a caller that no longer leads counts as resigned.
    txn(
        LockKeys.leave(leader.getKey(), leader.getRev()),
        exchange,
        done ->
            LockWaiters.answer(
                exchange,
                ResignResponse.newBuilder().setHeader(claims.header(done.getHeader())).build()));
  }

  private void txn(TxnRequest request, Exchange exchange, Consumer<TxnResponse> next) {
    requests
        .writes()
        .txn(request, request.toByteArray(), claims.step(exchange, TxnResponse.class, next));
  }

  public void leader(LeaderRequest request, Exchange exchange) {
    requests.admission().describe(request, exchange);
    if (!claims.admitted(exchange)) {
      return;
    }
    requests
        .reads()
        .range(
            LockKeys.first(request.getName()),
            new LeaderRead(
                exchange,
                first -> {
                  if (first.getKvsCount() == 0) {
                    exchange.refuse(ApiError.ELECTION_NO_LEADER);
                    return;
                  }
                  LockWaiters.answer(
                      exchange,
                      LeaderResponse.newBuilder()
                          .setHeader(claims.header(first.getHeader()))
                          .setKv(first.getKvs(0))
                          .build());
                }));
  }

  /**
   * Reads the leader. The memory for its value is given back when the client has received the
   * response.
   */
  private static final class LeaderRead extends InnerExchange<RangeResponse> {
    private final Exchange client;

    LeaderRead(Exchange client, Consumer<RangeResponse> next) {
      super(
          client.executor(),
          client.caller(),
          RangeResponse.class,
          next,
          LockWaiters.refusal(client));
      this.client = client;
    }

    @Override
    public boolean gone() {
      return client.gone();
    }

    @Override
    public int unread() {
      return client.unread();
    }

    @Override
    public void whenLeft(Duration patience, Runnable action) {
      client.whenLeft(patience, action);
    }
  }

  /** Returns the error with which a new stream is refused now, or null. */
  public ApiError refusal(boolean requiresLeader) {
    return requests.admission().admit(requiresLeader, false);
  }

  /** Returns an observer that the caller has to begin and to close. */
  public ElectionObserver observe(LeaderRequest request, ElectionObserver.Audience audience) {
    return new ElectionObserver(claims, requests, request.getName(), audience);
  }
}
