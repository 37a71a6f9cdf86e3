package dev.kelvin.store.model;

import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.history.LeaseExpiry.Reason;
import dev.kelvin.proto.history.LeaseHolder;
import dev.kelvin.text.Bytes;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Puts the expiry of a lease into words, for the log and the history of its keys. */
@NullMarked
public final class LeaseExpiries {
  private LeaseExpiries() {}

  /** As in metrics. */
  public static String label(Reason reason) {
    return reason.name().toLowerCase(Locale.ROOT);
  }

  /** Returns one line. */
  public static String explanation(LeaseExpiry expiry) {
    var lease = "lease %016x (TTL %d s)".formatted(expiry.getLease(), expiry.getTtlSeconds());
    if (!expiry.hasHolder()) {
      return lease
          + " expired: its holder is unknown. No renewal has been reported to the leader, which started %s earlier"
              .formatted(seconds(expiry.getIdleMillis()));
    }
    return "%s of %s expired: %s. It was %s %s earlier. %s"
        .formatted(
            lease,
            holder(expiry.getHolder()),
            reason(expiry.getReason()),
            expiry.getRenewed() ? "last renewed" : "granted",
            seconds(expiry.getIdleMillis()),
            cluster(expiry));
  }

  private static String holder(LeaseHolder holder) {
    return (holder.getUser().isEmpty()
            ? "a client"
            : "user " + Bytes.readable(holder.getUserBytes()))
        + (holder.getAddress().isEmpty() ? "" : " at " + holder.getAddress())
        + " on member "
        + Bytes.readable(holder.getMemberBytes());
  }

  private static String reason(Reason reason) {
    return switch (reason) {
      case NO_RENEWAL, UNRECOGNIZED -> "no further renewal arrived";
      case NEVER_RENEWED -> "it was never renewed";
      case STOPPED_RENEWING -> "the client answered pings, but stopped renewing";
      case CLIENT_PAUSED ->
          "the client was paused or overloaded (its host took a ping, but the process did not answer)";
      case CLIENT_UNREACHABLE ->
          "the link to the client was cut, or its host was down (a ping did not arrive)";
      case CONNECTION_CLOSED -> "the connection was closed, and the client did not come back";
      case MEMBER_LOST -> "that member was down or cut off, and the client reached no other";
      case NO_LEADER -> "the cluster had no leader";
      case CLUSTER_SLOW -> "the cluster was too slow to answer";
    };
  }

  private static String cluster(LeaseExpiry expiry) {
    var wait = "renewals waited up to " + seconds(expiry.getWaitMillis());
    return expiry.getLeaderlessMillis() > 0
        ? "The cluster was without a leader for %s, and %s"
            .formatted(seconds(expiry.getLeaderlessMillis()), wait)
        : "The cluster had a leader, and " + wait;
  }

  private static String seconds(long millis) {
    return millis < 1000 ? millis + " ms" : String.format(Locale.ROOT, "%.1f s", millis / 1e3);
  }
}
