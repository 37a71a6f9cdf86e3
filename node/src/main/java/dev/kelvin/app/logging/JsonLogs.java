package dev.kelvin.app.logging;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.kelvin.app.options.LogFormat;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.logging.Level;
import java.util.logging.LogManager;
import org.jboss.logmanager.ExtFormatter;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;

/** Formats log lines as JSON objects, without a JSON library. */
public final class JsonLogs extends ExtFormatter {
  private final boolean etcd;

  /**
   * @param format {@link LogFormat#ETCD} for the names of fields and levels in etcd's log
   */
  JsonLogs(LogFormat format) {
    etcd = format == LogFormat.ETCD;
  }

  /** Replaces the formatters of all log handlers. */
  public static void install(LogFormat format) {
    var formatter = new JsonLogs(format);
    for (var handler : LogManager.getLogManager().getLogger("").getHandlers()) {
      handler.setFormatter(formatter);
      if (handler instanceof ExtHandler nesting) {
        for (var nested : nesting.getHandlers()) {
          nested.setFormatter(formatter);
        }
      }
    }
  }

  @Override
  public String format(ExtLogRecord entry) {
    var line = new StringBuilder(256).append('{');
    if (etcd) {
      field(line, "level", etcdLevel(entry.getLevel()));
      field(line.append(','), "ts", entry.getInstant().toString());
      field(line.append(','), "caller", entry.getLoggerName());
      field(line.append(','), "msg", formatMessage(entry));
    } else {
      field(line, "timestamp", entry.getInstant().toString());
      field(line.append(','), "level", entry.getLevel().getName());
      field(line.append(','), "logger", entry.getLoggerName());
      field(line.append(','), "thread", entry.getThreadName());
      field(line.append(','), "message", formatMessage(entry));
    }
    if (entry.getThrown() != null) {
      field(line.append(','), etcd ? "stacktrace" : "exception", stack(entry.getThrown()));
    }
    return line.append("}\n").toString();
  }

  private static String etcdLevel(Level level) {
    int value = level.intValue();
    if (value > Level.SEVERE.intValue()) {
      return "fatal";
    }
    if (value == Level.SEVERE.intValue()) {
      return "error";
    }
    if (value >= Level.WARNING.intValue()) {
      return "warn";
    }
    return value >= Level.INFO.intValue() ? "info" : "debug";
  }

  private static String stack(Throwable problem) {
    var text = new StringWriter();
    problem.printStackTrace(new PrintWriter(text, true));
    return text.toString();
  }

  private static void field(StringBuilder line, String name, String value) {
    string(line, name);
    string(line.append(':'), value == null ? "" : value);
  }

  private static void string(StringBuilder line, String value) {
    JsonStringEncoder.getInstance().quoteAsString(value, line.append('"'));
    line.append('"');
  }
}
