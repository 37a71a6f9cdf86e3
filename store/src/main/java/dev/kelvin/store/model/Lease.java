package dev.kelvin.store.model;

/**
 * The facts about a lease on which all members agree. The time at which it expires is not one of
 * them: the leader decides by its own clock that a lease has expired, and a log entry then ends it.
 *
 * @param ttl seconds for which the lease was granted, and for which a renewal extends it
 * @param remaining seconds that were left when the leader last recorded them; 0 if it has not done
 *     so since the grant or the last renewal
 * @param own whether {@link dev.kelvin.store.command.PutWithTtl} granted the lease together with a
 *     key. Such a lease ends when its key is put or deleted. If another key is attached to it in
 *     the meantime, it becomes a normal lease.
 * @param tenant name of the tenant whose user has granted the lease; empty for none
 */
public record Lease(long id, long ttl, long remaining, boolean own, String tenant) {
  /** The longest TTL, in seconds, as in etcd. */
  public static final long MAX_TTL = 9_000_000_000L;

  /** The objects of a lease on the leader, which any voter can become. */
  public static final int HEAP_BYTES = 320;

  public Lease(long id, long ttl, long remaining, boolean own) {
    this(id, ttl, remaining, own, "");
  }

  /** A normal lease, not one of a key's own. */
  public Lease(long id, long ttl, long remaining) {
    this(id, ttl, remaining, false);
  }

  public Lease withRemaining(long seconds) {
    return new Lease(id, ttl, seconds, own, tenant);
  }

  /** Minimum time in seconds that a new leader gives the lease. */
  public long due() {
    return remaining > 0 ? remaining : ttl;
  }
}
