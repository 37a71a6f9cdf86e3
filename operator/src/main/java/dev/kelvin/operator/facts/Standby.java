package dev.kelvin.operator.facts;

import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The role of a cluster, as a node knows it.
 *
 * @param timeline 0 for a cluster that has always been a primary, and for a standby without a copy
 * @param epoch the number of promotions in its history
 * @param unstored whether it is no primary, and its last writes wait for the backup
 * @param reason why a standby does not follow, as a code; empty if it does
 * @param comparedRevision and {@code failoverRevision} are 0 if there is none
 * @param recovered whether it is fenced after a recovery, until the record of primaries names it
 */
@NullMarked
public record Standby(
    Role role,
    long timeline,
    long epoch,
    long revision,
    boolean unstored,
    Duration lag,
    String reason,
    String message,
    long comparedRevision,
    long failoverRevision,
    boolean recovered) {
  public static final Standby NONE =
      new Standby(Role.PRIMARY, 0, 0, 0, false, Duration.ZERO, "", "", 0, 0, false);

  /** The roles in {@code role.proto}. */
  public enum Role {
    PRIMARY,
    STANDBY,
    FENCED;

    /** As the status has it. */
    public String word() {
      return name().charAt(0) + name().substring(1).toLowerCase(Locale.ROOT);
    }
  }

  /**
   * What the spec asks for.
   *
   * @param failoverEpoch 0 for none
   */
  public record Wish(boolean standby, long failoverEpoch) {
    public static final Wish PRIMARY = new Wish(false, 0);
  }

  public boolean isPrimary() {
    return role == Role.PRIMARY;
  }
}
