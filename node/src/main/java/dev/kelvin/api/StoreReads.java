package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.Outcome;
import dev.kelvin.store.Reader;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jboss.logging.Logger;

/** Answers requests from this node's store, on the thread that suits the length of the read. */
final class StoreReads {
  private static final Logger LOG = Logger.getLogger(StoreReads.class);

  private final Node node;
  private final ReadPool pool;

  StoreReads(Node node, ReadPool pool) {
    this.node = node;
    this.pool = pool;
  }

  /** Answers at once, from memory. */
  void read(Exchange exchange, Function<Reader, Outcome> work) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
    } else {
      Answers.give(exchange, work.apply(member.get().reader()));
    }
  }

  /** Answers on a thread of the pool, from the disk. */
  void inPool(Exchange exchange, Function<Reader, Outcome> work) {
    inPool(pool::offer, exchange, work);
  }

  /**
   * As {@link #inPool(Exchange, Function)}, for a read that must not wait for lists, and that a
   * full queue must not refuse.
   */
  void urgentlyInPool(Exchange exchange, Function<Reader, Outcome> work) {
    inPool(pool::resumeBrief, exchange, work);
  }

  /** As {@link #inPool(Exchange, Function)}, for a read that can take long. */
  void longInPool(Exchange exchange, Function<Reader, Outcome> work) {
    inPool(pool::offerLong, exchange, work);
  }

  /** As {@link #inPool(Exchange, Function)}, for a read of the whole store. */
  void wholeInPool(Exchange exchange, Function<Reader, Outcome> work) {
    inPool(pool::offerWhole, exchange, work);
  }

  /**
   * As {@link #inPool(Exchange, Function)}, for a part of a range.
   *
   * @param further whether the client got a part before; a full queue then does not refuse this one
   * @param counts whether the keys after the part are counted, too, which can take long
   */
  void partInPool(
      boolean further, boolean counts, Exchange exchange, Function<Reader, Outcome> work) {
    if (counts) {
      inPool(further ? pool::resumeLong : pool::offerLong, exchange, work);
    } else {
      inPool(further ? pool::resume : pool::offer, exchange, work);
    }
  }

  private void inPool(
      Predicate<Runnable> threads, Exchange exchange, Function<Reader, Outcome> work) {
    boolean taken =
        threads.test(
            () -> {
              if (exchange.gone()) {
                // Other requests wait for this thread, and a hash can take minutes.
                return;
              }
              var outcome = carryOut(work);
              exchange.executor().execute(() -> Answers.give(exchange, outcome));
            });
    if (!taken) {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
    }
  }

  /** Turns an exception into an error, because the client would otherwise wait forever. */
  private Outcome carryOut(Function<Reader, Outcome> work) {
    try {
      return work.apply(node.member().orElseThrow().reader());
    } catch (RuntimeException e) {
      return new Outcome.Failed(failure(node, e));
    }
  }

  /**
   * Returns the error for a client whose read threw an exception. Logs the exception, unless the
   * member has stopped and its store is closed.
   */
  static ApiError failure(Node node, RuntimeException e) {
    var state = node.state();
    if (state != NodeState.VOTER && state != NodeState.LEARNER) {
      return ApiError.STOPPED;
    }
    LOG.error("A read failed", e);
    return ApiError.INTERNAL_ERROR;
  }
}
