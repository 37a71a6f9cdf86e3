package dev.kelvin.operator.facts;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a node says about volumes that went back in time.
 *
 * @param abstention why its member neither votes nor answers clients; empty if it does both
 * @param position names the last entry that it has applied; empty unless it is a settled leader of
 *     0.7.0 or later
 * @param continuity what has become of the position in the status
 * @param others a sentence for each other history that it has set aside
 */
@NullMarked
public record History(
    String abstention, String position, Continuity continuity, List<String> others) {
  public static final History NONE = new History("", "", Continuity.UNKNOWN, List.of());

  /** The answers in {@code care.proto}. */
  public enum Continuity {
    UNKNOWN,
    KEPT,
    WENT_BACK,
    WENT_BACK_AND_SKIPPED
  }

  public History {
    others = List.copyOf(others);
  }

  /** Whether the cluster has lost the entry at the position in the status. */
  public boolean wentBack() {
    return continuity == Continuity.WENT_BACK || continuity == Continuity.WENT_BACK_AND_SKIPPED;
  }
}
