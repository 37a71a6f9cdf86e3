package dev.kelvin.operator.facts;

import org.jspecify.annotations.NullMarked;

/**
 * A migration from etcd that the spec asks for.
 *
 * @param cutover number of the cutover in the spec; 0 for none
 * @param begunCutover number of the last one that was begun; 0 for none
 * @param cutoverFailure why that one has failed; empty if it has not
 */
@NullMarked
public record Migration(boolean abandon, int cutover, int begunCutover, String cutoverFailure) {
  /** The phases in {@code migration.proto}. */
  public enum Phase {
    NONE,
    FOLLOWING,
    DONE,
    ABANDONED
  }

  /** What a node knows of a migration. */
  public record Progress(Phase phase, long lagRevisions) {
    public static final Progress NONE = new Progress(Phase.NONE, 0);
  }
}
