package dev.kelvin.store.model;

/** A change of a lease, as a {@link LeaseListener} gets it. */
public sealed interface LeaseChange {
  long lease();

  /**
   * @param own as in {@link Lease}
   */
  record Granted(long lease, long ttl, boolean own) implements LeaseChange {}

  /**
   * The lease has ended. It was revoked or has expired, or it was a key's own and the key was put
   * or deleted.
   */
  record Gone(long lease) implements LeaseChange {}

  /**
   * @param remaining seconds that are left; 0 for the whole time to live
   */
  record Checkpointed(long lease, long remaining) implements LeaseChange {}
}
