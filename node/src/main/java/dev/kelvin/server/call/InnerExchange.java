package dev.kelvin.server.call;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.store.model.Outcome;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A request that the server itself makes, as one step of a client's request.
 *
 * @param <M> type of the response
 */
public class InnerExchange<M extends MessageLite> implements Exchange {
  private final Executor executor;
  private final Caller caller;
  private final Class<M> type;
  private final Consumer<M> next;
  private final Consumer<ApiError> refusal;

  /**
   * @param caller client for whom the server makes the request
   * @param next receives the response
   * @param refusal receives the error if the request is refused
   */
  public InnerExchange(
      Executor executor,
      Caller caller,
      Class<M> type,
      Consumer<M> next,
      Consumer<ApiError> refusal) {
    this.executor = executor;
    this.caller = caller;
    this.type = type;
    this.next = next;
    this.refusal = refusal;
  }

  @Override
  public final Executor executor() {
    return executor;
  }

  @Override
  public final boolean requiresLeader() {
    return false;
  }

  @Override
  public final Caller caller() {
    return caller;
  }

  @Override
  public final void done(Outcome outcome) {
    if (outcome instanceof Outcome.Done done) {
      next.accept(type.cast(done.response()));
    } else {
      throw new IllegalStateException("not an answer of this step: " + outcome);
    }
  }

  @Override
  public final void refuse(ApiError error) {
    refusal.accept(error);
  }
}
