package dev.kelvin.app;

import dev.kelvin.admin.LogLevel;
import io.quarkus.dev.console.TerminalUtils;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.io.PrintWriter;
import java.security.Security;
import java.util.Locale;
import java.util.logging.Formatter;
import org.jboss.logging.Logger;
import org.jboss.logmanager.Level;
import org.jboss.logmanager.LogContext;
import org.jboss.logmanager.formatters.ColorPatternFormatter;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.jboss.logmanager.handlers.ConsoleHandler;

/**
 * The node's program. It parses the options first and starts Quarkus only if a node is to run. So
 * help texts and error messages appear at once.
 */
@QuarkusMain
public final class Main {
  /** The format of log lines, as in application.properties. */
  private static final String LOG_FORMAT = "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5p [%c{1}] %s%e%n";

  private Main() {}

  public static void main(String[] args) {
    // Other locales have other digits, which no reader of metrics, JSON or error messages expects.
    Locale.setDefault(Locale.ROOT);
    // Java would cache a failed DNS lookup for 10 s, but the name of a pod that has moved resolves
    // again soon. Only this security property changes that, and only before the first lookup.
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    var out = new PrintWriter(System.out, true);
    var err = new PrintWriter(System.err, true);
    var parsed = CommandLineParser.parse(args, new Console(System.getenv(), out, err));
    if (parsed.options().isEmpty()) {
      System.exit(parsed.exitCode());
    }
    var options = parsed.options().get();
    // From here on, System.err does not wait for its reader, as err would.
    LogOutput.install();
    var problem = Ports.problem(options.listenAddresses());
    if (problem.isPresent()) {
      System.err.println("kelvin: " + problem.get());
      System.exit(1);
    }
    FrameworkSettings.of(options).forEach(System::setProperty);
    logAtOnce(options);
    var log = Logger.getLogger(Main.class);
    if (!parsed.warning().isEmpty()) {
      log.warn(parsed.warning());
    }
    log.infof("Opening the data directory %s", options.dataDir());
    NodeFactory.Running running;
    try {
      running = NodeStarter.factory().start(options);
    } catch (RuntimeException | OutOfMemoryError e) {
      LogOutput.drain();
      System.err.println("kelvin: cannot start: " + e.getMessage());
      System.exit(1);
      return;
    }
    Launch.set(new Launch(options, running, parsed.whenServing()));
    Quarkus.run();
  }

  /**
   * Gives Kelvin's own loggers their level and a handler. Quarkus would keep their lines back until
   * it has started, and opening a large data directory comes before that.
   */
  static void logAtOnce(Options options) {
    Formatter formatter =
        options.logFormat() != LogFormat.TEXT
            ? new JsonLogs(options.logFormat())
            : TerminalUtils.hasColorSupport()
                ? new ColorPatternFormatter(LOG_FORMAT)
                : new PatternFormatter(LOG_FORMAT);
    var target =
        options.logToStderr() ? ConsoleHandler.Target.SYSTEM_ERR : ConsoleHandler.Target.SYSTEM_OUT;
    var output = new ConsoleHandler(target, formatter);
    var loggers = LogContext.getLogContext();
    // Until Quarkus has started, libraries would record every detail, even the bytes of messages.
    loggers.getLogger("").setLevel(Level.INFO);
    var level = loggers.getLevelForName(options.logLevel().toUpperCase(Locale.ROOT));
    for (var category : LogLevel.CATEGORIES) {
      var logger = loggers.getLogger(category);
      logger.setLevel(level);
      logger.addHandler(output);
      logger.setUseParentHandlers(false);
    }
  }
}
