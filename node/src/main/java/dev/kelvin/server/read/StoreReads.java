package dev.kelvin.server.read;

import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Cancellation;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jboss.logging.Logger;

/** Answers requests from this node's store, on the thread that suits the length of the read. */
public final class StoreReads {
  private static final Logger LOG = Logger.getLogger(StoreReads.class);

  private final Node node;
  private final ReadPool pool;
  private final Duration patience;

  /**
   * Uses the threads of one owner.
   *
   * @param patience how long a client may receive nothing of a long response
   */
  public StoreReads(Node node, ReadPool pool, Duration patience) {
    this.patience = patience;
    this.node = node;
    this.pool = pool;
  }

  /** Answers at once, from memory. */
  public void read(Exchange exchange, Function<Reader, Outcome> work) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
    } else {
      Answers.give(exchange, work.apply(member.get().reader()));
    }
  }

  /** Answers on a thread of the pool, from the disk. */
  public void inPool(Effort effort, Exchange exchange, Function<Reader, Outcome> work) {
    inPool(effort, exchange, work, answer(exchange));
  }

  /**
   * @param then gets the result on the executor of the exchange, and has to answer
   */
  public <T> void inPool(
      Effort effort, Exchange exchange, Function<Reader, T> work, Consumer<T> then) {
    inPool(task -> pool.offer(effort, task), exchange, work, then);
  }

  /** As {@link #inPool}, for a read that was admitted before. A full queue does not refuse it. */
  public <T> void resume(
      Effort effort, Exchange exchange, Function<Reader, T> work, Consumer<T> then) {
    inPool(task -> pool.resume(effort, task), exchange, work, then);
  }

  /** Answers a request that has taken effect. Its state is released even if the client is gone. */
  public void finish(Outcome.Unread outcome, Exchange exchange) {
    new LateRanges(node, pool, patience, outcome, exchange).resume();
  }

  /** As {@link #inPool}, for a read of the whole store. */
  public void wholeInPool(Exchange exchange, Function<Reader, Outcome> work) {
    wholeInPool(exchange, work, answer(exchange));
  }

  /**
   * @param then gets the result on the executor of the exchange, and has to answer
   */
  public <T> void wholeInPool(Exchange exchange, Function<Reader, T> work, Consumer<T> then) {
    inPool(pool::offerWhole, exchange, work, then);
  }

  private Consumer<Outcome> answer(Exchange exchange) {
    return outcome -> {
      if (outcome instanceof Outcome.Unread unread) {
        finish(unread, exchange);
      } else {
        Answers.give(exchange, outcome);
      }
    };
  }

  private <T> void inPool(
      Predicate<Runnable> threads, Exchange exchange, Function<Reader, T> work, Consumer<T> then) {
    boolean taken =
        threads.test(
            () -> {
              // Other requests wait for this thread, and a hash can take minutes.
              if (!exchange.gone()) {
                exchange.executor().execute(carryOut(exchange, work, then));
              }
            });
    if (!taken) {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
    }
  }

  /**
   * Reads, and returns what follows. An exception becomes an error, because the client would
   * otherwise wait forever.
   */
  private <T> Runnable carryOut(Exchange exchange, Function<Reader, T> work, Consumer<T> then) {
    try {
      var reader = node.member().orElseThrow().reader();
      var result = Cancellation.unless(exchange::gone, () -> work.apply(reader));
      return () -> then.accept(result);
    } catch (CancellationException e) {
      return () -> exchange.refuse(ApiError.TIMEOUT);
    } catch (RuntimeException e) {
      var error = failure(node, e);
      return () -> exchange.refuse(error);
    }
  }

  /**
   * Returns the error for a client whose read threw an exception. Logs the exception, unless the
   * member has stopped and its store is closed.
   */
  static ApiError failure(Node node, RuntimeException e) {
    var state = node.state();
    if (state != NodeState.VOTER && state != NodeState.LEARNER && state != NodeState.ABSTAINING) {
      return ApiError.STOPPED;
    }
    LOG.error("A read failed", e);
    return ApiError.INTERNAL_ERROR;
  }
}
