package dev.kelvin.amnesia;

import org.jspecify.annotations.NullMarked;

/** Informs the node of what an {@link AmnesiaGuard} finds. All methods must return at once. */
@NullMarked
public interface AmnesiaEvents {
  /** This member's standing has changed. At first it is {@link Standing#ORDINARY}. */
  default void standing(Standing standing) {}

  /** This member leads, and has proposed to skip revisions. */
  default void skipsRevisions() {}

  /**
   * Another history has won. The node must stop this member, set its data aside, and start it again
   * empty and abstaining. Called again after some seconds, until it has done so.
   *
   * @param winner a member with that history
   * @param sharedRevision the last revision that both histories have; 0 if it is not known
   */
  default void otherHistory(long winner, long sharedRevision) {}
}
