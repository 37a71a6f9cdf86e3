package dev.kelvin.app.server;

import dev.kelvin.app.logging.JsonLogs;
import io.quarkus.logging.LoggingFilter;
import java.util.logging.Filter;
import java.util.logging.LogRecord;

/**
 * Makes the log lines of Quarkus JSON. Quarkus configures its log handlers while it starts, and
 * then prints the lines that it has kept back until then. Nothing but a filter of the handler runs
 * in between. This one lets all lines pass.
 */
@LoggingFilter(name = JsonLogSwitch.NAME)
public final class JsonLogSwitch implements Filter {
  static final String NAME = "json";

  private volatile boolean installed;

  @Override
  public boolean isLoggable(LogRecord line) {
    if (!installed) {
      installed = true;
      JsonLogs.install(Launch.current().options().logFormat());
    }
    return true;
  }
}
