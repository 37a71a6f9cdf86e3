package dev.kelvin.cli.session;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The options for a second cluster, from which a command reads: the usual ones, with {@code
 * --from}.
 */
@NullMarked
public final class SourceOptions {
  private static final Option FROM =
      Option.value("--from", "HOST:PORT,...", "Members of the etcd. Default: KELVIN_FROM.");

  private static final List<Option> USUAL =
      Stream.concat(TlsOptions.ALL.stream(), UserOptions.ALL.stream()).toList();

  public static final List<Option> ALL =
      Stream.concat(Stream.of(FROM), USUAL.stream().map(SourceOptions::ofSource)).toList();

  private SourceOptions() {}

  private static Option ofSource(Option usual) {
    return new Option(
        List.of(FROM.name() + usual.name().substring(1)),
        usual.parameter(),
        usual.values(),
        "",
        "As "
            + usual.name()
            + ", for etcd. Default: "
            + Variables.of(usual).replace("KELVIN", "KELVIN_FROM")
            + ".");
  }

  public static boolean areGiven(Given given, Session session) {
    return !Variables.text(FROM, given, session.environment()).isEmpty();
  }

  /** Returns a session that shares no certificate and no user with the first one. */
  public static Session session(Given given, Session session) {
    if (!areGiven(given, session)) {
      throw new UsageException(
          "--from is missing: give the client addresses of etcd, as in --from 10.0.0.1:2379");
    }
    var words = new ArrayList<String>();
    words.add(Session.ENDPOINTS.name() + "=" + Variables.text(FROM, given, session.environment()));
    words.add(Session.TIMEOUT.name() + "=" + session.timeout().toNanos() + "ns");
    for (var usual : USUAL) {
      var text = Variables.text(ofSource(usual), given, session.environment());
      if (!text.isEmpty()) {
        words.add(usual.name() + "=" + text);
      }
    }
    try {
      var source = session.withoutVariables();
      source.configure(
          Given.parse(
              new Command<>(
                  List.of("kelvin"), List.of(), List.of(), Session.OPTIONS, List.of(), null),
              List.of(),
              words,
              StandardCharsets.UTF_8),
          false);
      return source;
    } catch (UsageException e) {
      throw new UsageException(
          String.valueOf(e.getMessage())
              .replaceAll("--(cert|key|user|password|insecure)", "--from-$1")
              .replace(Session.ENDPOINTS.name(), FROM.name())
              .replace("KELVIN_", "KELVIN_FROM_"));
    }
  }
}
