package dev.kelvin.server.call;

import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.trace.Trace;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * One request of a client that is in progress. It is answered exactly once, on its executor, by
 * {@link #done} or {@link #refuse}.
 */
public interface Exchange {
  /**
   * The executor on which the request has to be answered. It runs one task at a time, and tasks
   * must not block it.
   */
  Executor executor();

  /** Whether the client wants an error instead of waiting while there is no leader. */
  boolean requiresLeader();

  /** Who the client says it is. Any thread. */
  Caller caller();

  /** Takes notes for the request log. */
  default Trace trace() {
    return Trace.NONE;
  }

  /**
   * Runs an action on the executor if the client cancels the request before it is answered. Meant
   * for requests that can wait for long. Takes at most one action, which must be set before the
   * handler returns. Does nothing on servers that do not notice when a client cancels.
   */
  default void whenAbandoned(Runnable action) {}

  /** Whether the client has canceled the request, as far as this server notices it. Any thread. */
  default boolean gone() {
    return false;
  }

  /**
   * Runs an action on the executor when the client has received the response or is gone. Takes at
   * most one action. A server that limits the memory of its responses itself runs the action at
   * once.
   *
   * @param patience how long the client may receive nothing of the response before the call is
   *     ended, if the server can end it
   */
  default void whenLeft(Duration patience, Runnable action) {
    action.run();
  }

  /**
   * Takes the memory for a response that was measured before it was built, and may have grown
   * since. Called by the thread that has built it, before that builds another.
   *
   * @return the outcome, or a failure if there is no memory for it
   */
  default Outcome charge(Outcome outcome) {
    return outcome;
  }

  /** Bytes that a response takes until the client has received it. Any thread. */
  default long bytes(RangeResponse response) {
    return response.getSerializedSize();
  }

  /**
   * Bytes of responses that the client has not received yet, on all its calls over the same
   * connection. Responses with {@link #whenLeft} do not count. Must be called on the executor. A
   * server that limits the memory of its responses itself returns 0.
   */
  default int unread() {
    return 0;
  }

  /**
   * Counts a response as {@link #unread} before it exists. The number replaces an earlier one of
   * this request. Must be called on the executor.
   */
  default void expect(int bytes) {}

  /** Whether the response to a transaction or a deletion may be a {@link StreamedResponse}. */
  default boolean takesPieces() {
    return false;
  }

  /**
   * Gives up the place that a write has among those on their way through the log, because it goes
   * on with a long read. Any thread.
   */
  default void leaveWindow() {}

  /**
   * Answers with a response that is read while it is sent.
   *
   * @param answer closed by the server
   */
  default void done(StreamedResponse answer) {
    answer.close();
    throw new IllegalStateException("no request of this server has a long answer");
  }

  /**
   * @param outcome anything but {@link Outcome.Failed}
   */
  void done(Outcome outcome);

  void refuse(ApiError error);
}
