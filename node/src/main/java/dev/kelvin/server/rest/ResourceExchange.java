package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.trace.Trace;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Starts requests for the HTTP resources, and returns the response as the {@link Uni} that the
 * framework expects.
 */
final class ResourceExchange {
  private ResourceExchange() {}

  static Uni<Response> ask(
      HttpServerRequest http,
      RequestHandler requests,
      Consumer<Exchange> request,
      Function<Outcome, Response> response) {
    return ask(http, requests, request, response, error -> Problem.of(error).response());
  }

  /**
   * @param request starts the request
   * @param response creates the response from the outcome
   * @param refusal creates the response from the error if the request is refused
   */
  static Uni<Response> ask(
      HttpServerRequest http,
      RequestHandler requests,
      Consumer<Exchange> request,
      Function<Outcome, Response> response,
      Function<ApiError, Response> refusal) {
    return Uni.createFrom()
        .emitter(
            emitter -> {
              var trace = HttpTraces.begin(http);
              trace.received(1, http.bytesRead());
              start(
                  http,
                  requests,
                  trace,
                  request,
                  outcome -> {
                    trace.done(outcome);
                    trace.sent(
                        outcome instanceof Outcome.Done done
                            ? done.response().getSerializedSize()
                            : 0);
                    trace.end();
                    emitter.complete(response.apply(outcome));
                  },
                  error -> {
                    trace.refused(error);
                    trace.end();
                    emitter.complete(refusal.apply(error));
                  });
            });
  }

  /**
   * A password is ignored while authentication is off. So a request begins again if this node
   * learns only from its refusal that authentication is on.
   */
  private static void start(
      HttpServerRequest http,
      RequestHandler requests,
      Trace trace,
      Consumer<Exchange> request,
      Consumer<Outcome> answer,
      Consumer<ApiError> refusal) {
    var executor = RequestEventLoop.current();
    boolean off = !requests.access().isOn();
    Consumer<ApiError> refused =
        error -> {
          if (off && error.equals(ApiError.USER_EMPTY) && requests.access().isOn()) {
            start(http, requests, trace, request, answer, refusal);
          } else {
            refusal.accept(error);
          }
        };
    Consumer<Caller> next =
        caller -> request.accept(new HttpExchange(http, executor, caller, trace, answer, refused));
    new CallerLookup(http, requests, trace, executor, next, refused).start();
  }

  private record HttpExchange(
      HttpServerRequest http,
      Executor executor,
      Caller caller,
      Trace trace,
      Consumer<Outcome> answer,
      Consumer<ApiError> refused)
      implements Exchange {
    @Override
    public boolean requiresLeader() {
      return false;
    }

    @Override
    public boolean gone() {
      return http.response().closed();
    }

    /** Counts every response as JSON, which is its longest form. */
    @Override
    public long bytes(RangeResponse response) {
      return response.getKvsList().stream().mapToLong(EntryJson::maxBytes).sum();
    }

    @Override
    public void whenLeft(Duration patience, Runnable action) {
      UnreadResponse.watch(http, patience, action);
    }

    @Override
    public void done(Outcome outcome) {
      answer.accept(outcome);
    }

    @Override
    public void refuse(ApiError error) {
      refused.accept(error);
    }
  }
}
