package dev.kelvin.operator.facts;

import org.jspecify.annotations.NullMarked;

/**
 * The Deployment or Job of a task.
 *
 * @param current whether it was built from the present spec and Secrets
 * @param trouble why it does not run, or has failed; empty if nothing is wrong
 */
@NullMarked
public record TaskRun(State state, boolean current, String trouble) {
  public enum State {
    WAITING,
    RUNNING,
    SUCCEEDED,
    FAILED
  }
}
