package dev.kelvin.server.call;

import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.trace.Trace;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * An exchange that changes the outcome of another one, or what happens with it. Everything else is
 * forwarded, except responses in pieces.
 */
public interface ForwardingExchange extends Exchange {
  /** The exchange with the client. */
  Exchange exchange();

  @Override
  default Executor executor() {
    return exchange().executor();
  }

  @Override
  default boolean requiresLeader() {
    return exchange().requiresLeader();
  }

  @Override
  default Caller caller() {
    return exchange().caller();
  }

  @Override
  default Trace trace() {
    return exchange().trace();
  }

  @Override
  default void whenAbandoned(Runnable action) {
    exchange().whenAbandoned(action);
  }

  @Override
  default boolean gone() {
    return exchange().gone();
  }

  @Override
  default void whenLeft(Duration patience, Runnable action) {
    exchange().whenLeft(patience, action);
  }

  @Override
  default Outcome charge(Outcome outcome) {
    return exchange().charge(outcome);
  }

  @Override
  default long bytes(RangeResponse response) {
    return exchange().bytes(response);
  }

  @Override
  default int unread() {
    return exchange().unread();
  }

  @Override
  default void expect(int bytes) {
    exchange().expect(bytes);
  }

  @Override
  default void refuse(ApiError error) {
    exchange().refuse(error);
  }
}
