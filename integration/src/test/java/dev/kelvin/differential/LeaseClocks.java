package dev.kelvin.differential;

import com.google.protobuf.Message;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Knows how far the servers may differ in the remaining time of a lease. That is one second, plus
 * the time of the slow calls since its grant or renewal. Each server may handle a call at any point
 * of its duration, and Kelvin does not count most of a long pause against a lease.
 */
final class LeaseClocks {
  /** A grant and a question that are both faster than this fit into the one second. */
  private static final long SLOW_MILLIS = 500;

  /** When leases end, in milliseconds of this process's clock. */
  final Map<Long, Long> ends = new HashMap<>();

  private final Map<Long, Long> driftMillis = new HashMap<>();
  private long lastDriftMillis;

  /** Both servers have answered a call after this time. */
  void called(long millis) {
    lastDriftMillis = millis < SLOW_MILLIS ? 0 : millis;
    driftMillis.replaceAll((_, drift) -> drift + lastDriftMillis);
  }

  /** The last call has granted or renewed a lease. */
  void started(long lease, long seconds) {
    ends.put(lease, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + seconds * 1000);
    driftMillis.put(lease, lastDriftMillis);
  }

  /** Returns Kelvin's answer, with etcd's remaining time if the two are close enough. */
  Message sameTime(Message etcd, Message kelvin) {
    return etcd instanceof LeaseTimeToLiveResponse a
            && kelvin instanceof LeaseTimeToLiveResponse b
            && a.getTTL() >= 0
            && b.getTTL() >= 0
            && Math.abs(a.getTTL() - b.getTTL())
                <= 1 + Math.ceilDiv(driftMillis.getOrDefault(a.getID(), 0L), 1000)
        ? b.toBuilder().setTTL(a.getTTL()).build()
        : kelvin;
  }
}
