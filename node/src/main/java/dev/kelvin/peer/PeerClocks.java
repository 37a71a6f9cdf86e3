package dev.kelvin.peer;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Knows how the clocks of the other members differ from this node's, and gives a time on which all
 * members agree. Thread-safe.
 */
@NullMarked
public final class PeerClocks {
  private static final Logger LOG = Logger.getLogger("kelvin.peer");

  /** Clocks that differ by less count as equal, as in etcd. */
  private static final long TOLERANCE_MILLIS = 1000;

  private final Map<Long, Long> offsetsMillis = new TreeMap<>();
  private volatile long correctionMillis;

  /** Takes the time that a member has told between two readings of this node's clock. */
  void told(long member, long askedMillis, long theirMillis, long answeredMillis) {
    if (theirMillis == 0 || Math.abs(answeredMillis - askedMillis) > TOLERANCE_MILLIS) {
      return;
    }
    long offset = theirMillis - (askedMillis + answeredMillis) / 2;
    boolean differs = Math.abs(offset) > TOLERANCE_MILLIS;
    boolean differed = set(member, differs ? offset : 0) != 0;
    if (differs && !differed) {
      LOG.warnf(
          "the clock of member %016x is %s this node's: synchronize the clocks, because history and backups show their times",
          member, describe(offset));
    } else if (differed && !differs) {
      LOG.infof("the clock of member %016x agrees with this node's again", member);
    }
  }

  /** Returns a text such as "600 s behind". */
  public static String describe(long offsetMillis) {
    return "%d s %s"
        .formatted(
            Math.round(Math.abs(offsetMillis) / 1000.0), offsetMillis < 0 ? "behind" : "ahead of");
  }

  private synchronized long set(long member, long offsetMillis) {
    var before = offsetsMillis.put(member, offsetMillis);
    correct();
    return before == null ? 0 : before;
  }

  synchronized void forget(long member) {
    offsetsMillis.remove(member);
    correct();
  }

  private void correct() {
    var all = Stream.concat(Stream.of(0L), offsetsMillis.values().stream()).sorted().toList();
    correctionMillis = all.get(all.size() / 2);
  }

  /** Returns the median of the members' clocks, in milliseconds since 1970. */
  public long clusterTimeMillis() {
    return System.currentTimeMillis() + correctionMillis;
  }

  /** Returns by how much the clock of each member is ahead; 0 for those that agree. */
  public synchronized Map<Long, Long> offsetsMillis() {
    return new TreeMap<>(offsetsMillis);
  }
}
