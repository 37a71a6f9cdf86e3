package dev.kelvin.backup.writer;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import dev.kelvin.commandline.UsageException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The times of a cron expression in a time zone. */
@NullMarked
public final class Schedule {
  private static final Map<String, String> NAMED =
      Map.of(
          "@hourly",
          "0 * * * *",
          "@daily",
          "0 0 * * *",
          "@weekly",
          "0 0 * * 0",
          "@monthly",
          "0 0 1 * *");

  private final ExecutionTime times;
  private final ZoneId zone;

  /**
   * @throws UsageException if the text is invalid, or names no time
   */
  public Schedule(String option, String text, ZoneId zone) {
    this.zone = zone;
    try {
      var parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
      times = ExecutionTime.forCron(parser.parse(NAMED.getOrDefault(text, text)));
    } catch (IllegalArgumentException e) {
      throw new UsageException(
          option
              + ": must be five fields of cron as \"30 2 * * *\", or @hourly, @daily, @weekly or @monthly, got \""
              + text
              + "\"");
    }
    if (times.nextExecution(Instant.now().atZone(ZoneOffset.UTC)).isEmpty()) {
      throw new UsageException(option + ": \"" + text + "\" names a day that does not exist");
    }
  }

  /** A time that the clocks skip comes an hour later. One that they repeat comes once. */
  public Instant next(Instant after) {
    // The library would leave the skipped time out, so it gets local times as if they were UTC.
    var local =
        after.truncatedTo(ChronoUnit.SECONDS).atZone(zone).withZoneSameLocal(ZoneOffset.UTC);
    while (true) {
      local = times.nextExecution(local).orElseThrow();
      var next = local.toLocalDateTime().atZone(zone).toInstant();
      if (next.isAfter(after)) {
        return next;
      }
    }
  }
}
