package dev.kelvin.lease;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.AtomicLongMap;
import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.history.LeaseExpiry.Reason;
import dev.kelvin.store.model.LeaseExpiries;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Logs and counts the expiries that this member has decided. Beyond a budget, one line has many.
 */
@NullMarked
public final class ExpiryLog implements Lessor.Expiries {
  public static final long PERIOD_MILLIS = 1000;

  private static final Logger LOG = Logger.getLogger("kelvin.lease");

  private final LeaseHolders holders;
  private final LongSupplier clockMillis;
  private final AtomicLongMap<Reason> counts = AtomicLongMap.create();

  /** Room for all holders of a large application, when they fail together. */
  private final Budget lost = new Budget(Logger.Level.WARN, 500, Duration.ofSeconds(10));

  /** Applications let such leases expire on purpose, without an end. */
  private final Budget unused = new Budget(Logger.Level.INFO, 10, Duration.ofMinutes(1));

  public ExpiryLog(LeaseHolders holders, LongSupplier clockMillis) {
    this.holders = holders;
    this.clockMillis = clockMillis;
  }

  @Override
  public LeaseExpiry explain(long lease, long ttlSeconds) {
    return holders.explain(lease, ttlSeconds);
  }

  @Override
  public void expired(LeaseExpiry expiry) {
    counts.incrementAndGet(expiry.getReason());
    (expiry.getRenewed() ? lost : unused).log(expiry);
  }

  /** Sums up what has had no line. For the thread of the lessor, every {@link #PERIOD_MILLIS}. */
  public void step() {
    lost.renew();
    unused.renew();
  }

  /** Any thread. */
  public long count(Reason reason) {
    return counts.get(reason);
  }

  private final class Budget {
    private final Logger.Level level;
    private final int maxLines;
    private final Duration period;
    private final Multiset<Reason> omitted = EnumMultiset.create(Reason.class);
    private long beginMillis;
    private int lines;

    Budget(Logger.Level level, int maxLines, Duration period) {
      this.level = level;
      this.maxLines = maxLines;
      this.period = period;
    }

    void log(LeaseExpiry expiry) {
      if (lines == 0) {
        beginMillis = clockMillis.getAsLong();
      }
      if (lines < maxLines) {
        lines++;
        LOG.log(level, LeaseExpiries.explanation(expiry));
      } else {
        omitted.add(expiry.getReason());
      }
    }

    void renew() {
      if (clockMillis.getAsLong() - beginMillis < period.toMillis()) {
        return;
      }
      if (!omitted.isEmpty()) {
        var reasons =
            omitted.elementSet().stream()
                .map(reason -> omitted.count(reason) + " " + LeaseExpiries.label(reason))
                .collect(Collectors.joining(", "));
        LOG.logf(
            level,
            "%d more leases expired in %d s: %s. The history of their keys explains each",
            omitted.size(),
            period.toSeconds(),
            reasons);
      }
      omitted.clear();
      lines = 0;
    }
  }
}
