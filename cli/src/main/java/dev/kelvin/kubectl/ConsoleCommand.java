package dev.kelvin.kubectl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** The command {@code console}. It starts no browser, whose arguments would show the secret. */
@NullMarked
final class ConsoleCommand {
  static final Option PORT =
      Option.value("--port", "PORT", "The port on 127.0.0.1. Default: a free one.");

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private ConsoleCommand() {}

  static int run(Given given, Session session, Kubectl kubectl) {
    int port = given.integer(PORT.name());
    if (port > 65_535) {
      throw new UsageException("--port: must be at most 65535");
    }
    var cluster = Cluster.named(given.parameter(0), kubectl);
    try (var upstream = new Upstream(cluster, given, session::say);
        var proxy = new ConsoleProxy(upstream, port)) {
      if (upstream.port().get("/ui/").statusCode() == 404) {
        throw new FailedException(
            Exit.FAILURE,
            cluster.name()
                + " has no console: spec.pod.env switches it off, or its version has none");
      }
      upstream.logIn();
      session.say("Open this address, and keep it to yourself. Ctrl-C ends the console.");
      session.println(
          session.json() ? Tree.of(Map.of("url", proxy.url())).toString() : proxy.url());
      session.out().flush();
      while (true) {
        LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
        upstream.check();
      }
    } catch (BindException e) {
      throw new FailedException(
          Exit.FAILURE,
          "cannot listen on port %d (%s); choose another --port".formatted(port, e.getMessage()));
    } catch (IOException e) {
      throw new FailedException(Exit.FAILURE, HttpPort.reason(e));
    }
  }
}
