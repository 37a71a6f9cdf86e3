package dev.kelvin.operator.facts;

import java.time.Instant;

/**
 * The operation in progress. There is at most one, and the status records it.
 *
 * @param target what the operation has to reach; the text stays the same while the operation lasts
 * @param members number of members that the cluster is to have while the operation lasts
 * @param progress a text that changes with every step forward
 * @param since when the operation began
 * @param deadline when the operation counts as stuck: some time after its last progress
 */
public record Operation(
    Kind kind, String target, int members, String progress, Instant since, Instant deadline) {
  /** The kinds of operations. If several are needed, they begin in this order. */
  public enum Kind {
    RECOVER("Recover"),
    FOUND("Found"),
    REPLACE("Replace"),
    SCALE_UP("ScaleUp"),
    SCALE_DOWN("ScaleDown"),
    RESIZE("ResizeVolumes"),
    ROLLOUT("Rollout"),
    MOVE("MoveVolumes"),
    HIBERNATE("Hibernate");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    /** The name in the status, which is also the reason of the condition Progressing. */
    public String word() {
      return word;
    }
  }

  public boolean overdue(Instant now) {
    return now.isAfter(deadline);
  }
}
