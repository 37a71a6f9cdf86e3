package dev.kelvin.cli.argument;

import dev.kelvin.commandline.UsageException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads a time with date and zone, as programs and logs print it. It never guesses a zone. */
@NullMarked
public final class ZonedTimes {
  private static final Pattern ISO_BASIC =
      Pattern.compile("(?i)^(\\d{4})(\\d\\d)(\\d\\d)T(\\d\\d)(\\d\\d)(\\d\\d)");

  /** {@code date} prints the year after the zone, and Git before it. */
  private static final Pattern PARTS =
      Pattern.compile(
          "(?i)(?<date>.*?\\d)[T ](?<clock>\\d\\d?:[\\d:.,]+)(?: ?(?<half>[AP]M)\\b)?"
              + "(?<zone>.*?)(?:(?<year> \\d{4})(?<lateZone> .*)?)?");

  /** What follows an offset only repeats it: as in Go, in Java and in JavaScript. */
  private static final Pattern OFFSET =
      Pattern.compile(
          "(?i:UTC|GMT)?([+-][\\d:]+)(?: [A-Za-z]{3,5}| [+-]\\d+|\\[.+]| \\(.+\\))?(?: m=[+-][\\d.]+)?");

  private static final DateTimeFormatter DATE =
      strict(
          new DateTimeFormatterBuilder()
              .parseCaseInsensitive()
              .appendPattern("[EEE[,] ][uuuu-MM-dd][d MMM uuuu][MMM d[,] uuuu]"));

  /** Those that stand for one offset everywhere. CST, PST, IST and others do not. */
  private static final Map<String, Integer> ABBREVIATION_HOURS =
      Map.ofEntries(
          Map.entry("Z", 0),
          Map.entry("UT", 0),
          Map.entry("UTC", 0),
          Map.entry("GMT", 0),
          Map.entry("WET", 0),
          Map.entry("WEST", 1),
          Map.entry("CET", 1),
          Map.entry("CEST", 2),
          Map.entry("EET", 2),
          Map.entry("EEST", 3),
          Map.entry("JST", 9),
          Map.entry("AEST", 10),
          Map.entry("AEDT", 11),
          Map.entry("EDT", -4),
          Map.entry("EST", -5),
          Map.entry("MDT", -6),
          Map.entry("PDT", -7));

  private ZonedTimes() {}

  /**
   * Returns empty if the text is no time with a date.
   *
   * @param option the option that has the text
   * @throws UsageException if the zone is missing, or does not decide the time
   */
  public static Optional<Instant> parse(String option, String text) {
    var spaced = text.strip().replaceAll("\\h+", " ");
    var parts = PARTS.matcher(ISO_BASIC.matcher(spaced).replaceFirst("$1-$2-$3T$4:$5:$6"));
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      var date =
          LocalDate.parse(parts.group("date") + Objects.toString(parts.group("year"), ""), DATE);
      // Java also reads years with a sign, whose milliseconds may not fit into a long.
      if (date.getYear() < 0 || date.getYear() > 9999) {
        return Optional.empty();
      }
      var local =
          date.atTime(clock(parts.group("clock"), Objects.toString(parts.group("half"), "")));
      var zone = parts.group("zone") + Objects.toString(parts.group("lateZone"), "");
      return Optional.of(local.toInstant(offset(option, local, zone.strip())));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private static LocalTime clock(String digits, String half) {
    var format =
        new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern(half.isEmpty() ? "H:mm" : "h:mm")
            .optionalStart()
            .appendPattern(":ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .optionalEnd()
            .appendPattern("[a]");
    return LocalTime.parse(digits.replace(',', '.') + half, strict(format));
  }

  private static DateTimeFormatter strict(DateTimeFormatterBuilder format) {
    return format.toFormatter(Locale.US).withResolverStyle(ResolverStyle.STRICT);
  }

  private static ZoneOffset offset(String option, LocalDateTime local, String zone) {
    var numeric = OFFSET.matcher(zone);
    if (numeric.matches()) {
      return ZoneOffset.of(numeric.group(1));
    }
    var hours = ABBREVIATION_HOURS.get(zone.toUpperCase(Locale.ROOT));
    if (hours != null) {
      return ZoneOffset.ofHours(hours);
    }
    if (zone.isEmpty()) {
      throw new UsageException(
          "%s: the time needs a zone, as in %sZ for UTC or %s+01:00"
              .formatted(option, local, local));
    }
    var problem = "is ambiguous or unknown";
    if (zone.contains("/") && ZoneId.getAvailableZoneIds().contains(zone)) {
      var offsets = ZoneId.of(zone).getRules().getValidOffsets(local);
      if (offsets.size() == 1) {
        return offsets.getFirst();
      }
      problem = "skips or repeats this time";
    }
    throw new UsageException(
        "%s: the zone \"%s\" %s; replace it with its offset from UTC, in the form +01:00"
            .formatted(option, zone, problem));
  }
}
