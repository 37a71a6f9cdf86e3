package dev.kelvin.kubernetes;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Writes times and durations as Kubernetes does in JSON. */
@NullMarked
final class Times {
  static final DateTimeFormatter SECONDS = format("uuuu-MM-dd'T'HH:mm:ssX");
  static final DateTimeFormatter MICROSECONDS = format("uuuu-MM-dd'T'HH:mm:ss.SSSSSSX");

  /** Some 30,000 years. */
  private static final long MAX_SECONDS = 1L << 40;

  private Times() {}

  private static DateTimeFormatter format(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
  }

  static Object time(List<WireField> fields, DateTimeFormatter format) throws UnreadableException {
    if (fields.isEmpty()) {
      return Literal.NULL;
    }
    long seconds = WireField.find(fields, 1).integer();
    if (seconds > MAX_SECONDS || seconds < -MAX_SECONDS) {
      throw new UnreadableException("one of its times is out of range");
    }
    return format.format(Instant.ofEpochSecond(seconds, WireField.find(fields, 2).integer()));
  }

  /** As Go does: {@code 1h0m5.5s}, {@code 250ms}. */
  static String duration(long nanos) {
    var sign = nanos < 0 ? "-" : "";
    long minutes = Math.abs(nanos / 60_000_000_000L);
    long rest = Math.abs(nanos % 60_000_000_000L);
    if (minutes > 0) {
      var hours = minutes < 60 ? "" : minutes / 60 + "h";
      return sign + hours + minutes % 60 + "m" + decimal(rest, 9) + "s";
    }
    int unit = rest == 0 ? 3 : Math.min(3, (Long.toString(rest).length() - 1) / 3);
    return sign + decimal(rest, 3 * unit) + List.of("ns", "µs", "ms", "s").get(unit);
  }

  private static String decimal(long digits, int scale) {
    return BigDecimal.valueOf(digits, scale).stripTrailingZeros().toPlainString();
  }
}
