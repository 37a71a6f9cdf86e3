package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.Outcome;
import org.jboss.logging.Logger;

/** Ends requests. */
final class Answers {
  private static final Logger LOG = Logger.getLogger(Answers.class);

  private Answers() {}

  static void give(Exchange exchange, Outcome outcome) {
    if (outcome instanceof Outcome.Failed failed) {
      exchange.refuse(failed.error());
    } else {
      exchange.done(outcome);
    }
  }

  /**
   * Runs an action, and refuses the request if the action throws. Otherwise the exception would
   * also lose the other responses that are due in the same task.
   */
  static void guarded(Exchange exchange, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("A request failed", e);
      exchange.refuse(ApiError.INTERNAL_ERROR);
    }
  }
}
