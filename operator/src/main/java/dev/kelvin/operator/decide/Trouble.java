package dev.kelvin.operator.decide;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A problem that the status reports.
 *
 * @param reason reason of the condition, in CamelCase
 * @param message explanation for people
 */
@NullMarked
record Trouble(String reason, String message) {
  Optional<Step> await() {
    return Optional.of(new Step.Wait(reason, message));
  }
}
