package dev.kelvin.operator.children;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import dev.kelvin.operator.crd.Backup;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds values that the schema cannot check, and with which the writer of backups would not start.
 * Such a writer must not replace one that works.
 */
@NullMarked
final class WriterSettings {
  private static final Set<String> NAMED = Set.of("@hourly", "@daily", "@weekly", "@monthly");
  private static final String SCHEDULE = "a schedule of cron that names a time, such as 30 2 * * *";

  private WriterSettings() {}

  /** The first mistake, in words. */
  static Optional<String> mistake(Backup backup) {
    return check("schedule", backup.schedule(), WriterSettings::isSchedule, SCHEDULE)
        .or(
            () ->
                check(
                    "testSchedule",
                    backup.testSchedule(),
                    text -> text.equals("never") || isSchedule(text),
                    SCHEDULE + ", or never"))
        .or(
            () ->
                check(
                    "timeZone",
                    backup.timeZone(),
                    WriterSettings::isZone,
                    "a name such as Europe/Berlin or UTC"));
  }

  private static Optional<String> check(
      String field, @Nullable String value, Predicate<String> valid, String right) {
    return value == null || valid.test(value)
        ? Optional.empty()
        : Optional.of(
            "spec.backup.%s is \"%s\", and must be %s; a writer that runs keeps its earlier settings"
                .formatted(field, value, right));
  }

  private static boolean isSchedule(String text) {
    var parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
    try {
      return NAMED.contains(text)
          || ExecutionTime.forCron(parser.parse(text))
              .nextExecution(Instant.EPOCH.atZone(ZoneOffset.UTC))
              .isPresent();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static boolean isZone(String text) {
    try {
      var _ = ZoneId.of(text);
      return true;
    } catch (DateTimeException e) {
      return false;
    }
  }
}
