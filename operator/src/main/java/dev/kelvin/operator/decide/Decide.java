package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Facts;
import java.time.Instant;

/**
 * Decides what to do next for a cluster. This is a pure function, which is called again from
 * scratch after every step. It asks the concerns in the order of {@link Phase}. A step that was
 * refused is skipped until it is time to try it again, if the other concerns can continue without
 * it.
 */
public final class Decide {
  private static final Step AS_SPECIFIED =
      new Step.Wait("AsSpecified", "everything is as the spec says");

  private static final Step PAUSED =
      new Step.Wait("Paused", "paused by the spec; nothing is changed");

  private Decide() {}

  /**
   * Decides on the next step, and on what the status reports.
   *
   * @param now time of the same clock as the times in the facts
   */
  public static Decision decide(Facts facts, Instant now) {
    boolean paused = facts.wanted().paused();
    var seen = new View(facts, now);
    var sized = seen.during(paused ? facts.recorded().operation() : Operations.inFlight(seen));
    var view = Spare.isNeeded(sized) ? sized.withSpare() : sized;
    var next =
        Phase.steps(view).filter(s -> !view.waitsAsRefused(s)).findFirst().orElse(done(view));
    var step = paused ? PAUSED : next;
    return new Decision(
        step,
        Children.budget(view),
        view.operation(),
        Conditions.of(view, step, Decision.isAtRest(next)),
        Summary.of(view));
  }

  private static Step done(View view) {
    var upgrade = view.facts().upgrade();
    return upgrade.isEmpty() ? AS_SPECIFIED : new Step.Wait(Decision.UPGRADE_WAITS, upgrade);
  }
}
