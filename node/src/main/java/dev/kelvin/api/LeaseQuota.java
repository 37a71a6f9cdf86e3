package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.CommandKind;
import dev.kelvin.store.Reader;
import dev.kelvin.task.RepeatedWarning;
import org.jboss.logging.Logger;

/**
 * Refuses new leases before they fill the heap. Those that are on their way through the log do not
 * count. Any thread.
 */
final class LeaseQuota {
  private static final Logger LOG = Logger.getLogger(LeaseQuota.class);

  private final int maxLeases;
  private final RepeatedWarning warning = new RepeatedWarning();

  LeaseQuota(int maxLeases) {
    this.maxLeases = maxLeases;
  }

  /** Returns the error if a command would add a lease for which there is no room; or null. */
  ApiError refusal(CommandKind kind, Reader reader) {
    if (kind != CommandKind.LEASE_GRANT && kind != CommandKind.TIMED_PUT) {
      return null;
    }
    // A full cache must not keep out the sessions of locks and elections.
    int most = kind == CommandKind.TIMED_PUT ? maxLeases - maxLeases / 10 : maxLeases;
    if (reader.leaseCount() < most) {
      return null;
    }
    if (warning.due()) {
      LOG.warnf(
          "Refusing new leases or keys with a TTL: there are %d, and the Java heap (-Xmx) allows %d",
          reader.leaseCount(), most);
    }
    return ApiError.TOO_MANY_LEASES;
  }
}
