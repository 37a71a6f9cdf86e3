package dev.kelvin.operator.facts;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Work for a cluster that the command line does, in a pod of its own. */
@NullMarked
public enum Task {
  FOLLOW,
  CUTOVER,
  ABANDON,
  BACKUP,
  /** The last backup before a hibernation. */
  HIBERNATE;

  /** The name in labels, in messages and in the names of objects. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
