package dev.kelvin.server.lock;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.LockResponse;
import dev.kelvin.proto.v3lockpb.UnlockRequest;
import dev.kelvin.proto.v3lockpb.UnlockResponse;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;

/**
 * Handles the requests of etcd's lock service. The methods must be called on the executor of the
 * exchange, and do not block.
 */
public final class LockRequests {
  private final LockWaiters claims;
  private final RequestHandler requests;

  public LockRequests(LockWaiters claims, RequestHandler requests) {
    this.claims = claims;
    this.requests = requests;
  }

  public void lock(LockRequest request, Exchange exchange) {
    requests.admission().describe(request, exchange);
    if (!claims.admitted(exchange)) {
      return;
    }
    claims.claim(
        exchange,
        new LockWaiter.Terms(
            request.getName(),
            request.getLease(),
            ByteString.EMPTY,
            false,
            ApiError.SESSION_EXPIRED),
        place ->
            LockWaiters.answer(
                exchange,
                LockResponse.newBuilder()
                    .setHeader(claims.header(place.revision()))
                    .setKey(place.key())
                    .build()));
  }

  public void unlock(UnlockRequest request, Exchange exchange) {
    requests.admission().describe(request, exchange);
    if (!claims.admitted(exchange)) {
      return;
    }
    var deletion = DeleteRangeRequest.newBuilder().setKey(request.getKey()).build();
    requests
        .writes()
        .delete(
            deletion,
            deletion.toByteArray(),
            claims.step(
                exchange,
                DeleteRangeResponse.class,
                deleted ->
                    LockWaiters.answer(
                        exchange,
                        UnlockResponse.newBuilder()
                            .setHeader(claims.header(deleted.getHeader()))
                            .build())));
  }
}
