package dev.kelvin.server.call;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.model.Outcome;
import org.jboss.logging.Logger;

/** Ends requests. */
public final class Answers {
  private static final Logger LOG = Logger.getLogger(Answers.class);

  private Answers() {}

  public static void give(Exchange exchange, Outcome outcome) {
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
  public static void guarded(Exchange exchange, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("A request failed", e);
      exchange.refuse(ApiError.INTERNAL_ERROR);
    }
  }
}
