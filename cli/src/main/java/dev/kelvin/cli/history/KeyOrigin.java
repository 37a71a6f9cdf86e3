package dev.kelvin.cli.history;

import org.jspecify.annotations.NullMarked;

/** Where the keys of a {@link PrefixRestore} come from. That says what their lease IDs mean. */
@NullMarked
enum KeyOrigin {
  /** The cluster's own history. */
  HISTORY,
  /** An export or a backup. It can be of another cluster, in which an ID meant another lease. */
  FILE,
  /** An export of other keys. The leases are theirs. */
  OTHER_PREFIX
}
