package dev.kelvin.operator.facts;

import java.time.Instant;
import java.util.Optional;

/**
 * What earlier rounds recorded in the status. The status may have been wiped, or the version that
 * was read may be outdated. Writes that depend on it therefore use optimistic locking.
 *
 * @param position a log position that the cluster has reached; empty if none is known
 * @param skipped when revisions were last skipped because volumes went back in time
 * @param volumes empty until a member has a volume
 */
public record Recorded(
    Optional<Founding> founding,
    Optional<Recovery> recovery,
    Optional<Operation> operation,
    Optional<Auth.Managed> auth,
    String position,
    Optional<Instant> skipped,
    Optional<VolumeSpec> volumes) {
  public static final Recorded NOTHING =
      new Recorded(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          "",
          Optional.empty(),
          Optional.empty());

  public Recorded with(Founding other) {
    return new Recorded(Optional.of(other), recovery, operation, auth, position, skipped, volumes);
  }

  public Recorded with(Recovery other) {
    return new Recorded(founding, Optional.of(other), operation, auth, position, skipped, volumes);
  }

  public Recorded withAuth(Optional<Auth.Managed> other) {
    return new Recorded(founding, recovery, operation, other, position, skipped, volumes);
  }

  /** These records after revisions were skipped. The position has then served its purpose. */
  public Recorded skippedAt(Instant time) {
    return new Recorded(founding, recovery, operation, auth, "", Optional.of(time), volumes);
  }

  /** These records with the leader's position, unless they show that the cluster went back. */
  public Recorded following(History leader) {
    return leader.position().isEmpty() || (leader.wentBack() && !position.isEmpty())
        ? this
        : new Recorded(founding, recovery, operation, auth, leader.position(), skipped, volumes);
  }
}
