package dev.kelvin.operator.decide;

/**
 * A condition in the status.
 *
 * @param holds whether the condition is true
 * @param known if false, its status is Unknown, and it does not hold
 * @param reason one word in CamelCase
 * @param message explanation for people
 */
public record Condition(Type type, boolean holds, boolean known, String reason, String message) {
  static final String PODS_NOT_CREATED = "PodsNotCreated";
  static final String PODS_NOT_RUNNING = "PodsNotRunning";

  public Condition(Type type, boolean holds, String reason, String message) {
    this(type, holds, true, reason, message);
  }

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
