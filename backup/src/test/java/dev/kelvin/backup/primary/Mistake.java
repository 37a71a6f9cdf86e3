package dev.kelvin.backup.primary;

import org.jspecify.annotations.NullMarked;

/** Faults that the simulation can put between the real logic and its world. */
@NullMarked
enum Mistake {
  NONE,
  /** A promotion takes a copy of the destination for the destination. */
  PROMOTION_THROUGH_A_COPY,
  /** So does a failover, as in a drill. */
  FAILOVER_THROUGH_A_COPY,
  /** A replica of the bucket passes for the home, whose name it has. */
  HOME_BY_NAME,
  /** Without the first record, no later one is found. */
  READ_FROM_THE_FIRST,
  /** A restored cluster opens without a look at the record. */
  RESTORE_OPENS,
  /** Only changes of keys keep a replaced primary from becoming a standby. */
  ONLY_KEYS_ARE_NAMED,
  /** A failover takes a slow destination for an empty one. */
  IMPATIENT_FAILOVER,
  /** A listing tells whether a record exists. */
  CLAIM_BY_LISTING,
  /** An agent confirms the changes of a cluster if the backup is further. */
  STORED_BY_POSITION
}
