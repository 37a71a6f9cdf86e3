package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Refusal;
import java.util.Set;

/**
 * A condition in the status.
 *
 * @param holds whether the condition is true
 * @param reason one word in CamelCase
 * @param message explanation for people
 */
public record Condition(Type type, boolean holds, String reason, String message) {
  static final String PODS_NOT_CREATED = "PodsNotCreated";
  static final String PODS_NOT_RUNNING = "PodsNotRunning";

  /**
   * With these reasons, the condition Degraded reports that something is refused that the cluster
   * or the operator needs, or that a password is missing.
   */
  public static final Set<String> REFUSALS =
      Set.of(
          Refusal.Reason.NAME_TAKEN.word(),
          Refusal.Reason.REFUSED.word(),
          PODS_NOT_CREATED,
          PODS_NOT_RUNNING,
          Migrating.FAILS,
          Migrating.CUTOVER_FAILED,
          Authentication.PASSWORD_MISSING,
          Authentication.LOGIN_REFUSED);

  /** With these reasons, the condition Degraded reports that data is in danger. */
  public static final Set<String> DATA_TROUBLES =
      Set.of(
          Repair.DAMAGED,
          Volumes.BEING_DELETED,
          Evacuation.UNREACHABLE,
          BackingUp.FAILS,
          BackingUp.RESTORE_FAILS,
          LastBackup.FAILS);

  public enum Type {
    READY("Ready"),
    AVAILABLE("Available"),
    PROGRESSING("Progressing"),
    DEGRADED("Degraded"),
    STALLED("Stalled"),
    AT_RISK("AtRisk"),
    HIBERNATED("Hibernated");

    private final String word;

    Type(String word) {
      this.word = word;
    }

    /** The name in the status. */
    public String word() {
      return word;
    }
  }
}
