package dev.kelvin.operator.facts;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Work for a cluster that is done in a pod of its own. */
@NullMarked
public enum Task {
  FOLLOW,
  CUTOVER,
  ABANDON,
  BACKUP,
  /** The last backup before a hibernation. */
  HIBERNATE,
  /** Keeps a standby behind its primary. */
  STANDBY,
  /** Waits for the demotion of the primary, and takes over. */
  PROMOTE,
  FAILOVER,
  /** Is only deleted: 0.6.0 tries out a new volume with it, and can have left it. */
  VOLUME;

  /** The name in labels, in messages and in the names of objects. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether it is for a cluster that is no primary. */
  public boolean isOfStandby() {
    return this == STANDBY || this == PROMOTE || this == FAILOVER;
  }
}
