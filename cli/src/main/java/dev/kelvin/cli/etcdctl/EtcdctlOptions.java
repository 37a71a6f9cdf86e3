package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.session.Node;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.TlsOptions;
import dev.kelvin.cli.session.UserOptions;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The options that all commands of etcdctl share, and their variables, such as {@code
 * ETCDCTL_WRITE_OUT}.
 */
@NullMarked
public final class EtcdctlOptions {
  private static final String PREFIX = "ETCDCTL_";

  private static final Option DIAL_TIMEOUT =
      Option.value(
          "--dial-timeout",
          "DURATION",
          "How long to try, if this is longer than --command-timeout.");
  private static final Option INSECURE_TRANSPORT =
      Option.flag(
          "--insecure-transport", "With =false, endpoints without a scheme are reached with TLS.");

  private static final Option TIMEOUT = Session.TIMEOUT.or("--command-timeout");
  private static final Option OUTPUT =
      new Option(
          List.of(Session.OUTPUT.name(), "-w", "--write-out"),
          "FORMAT",
          List.of("simple", "table", "json", "fields", "protobuf", "plain"),
          "simple",
          "The output format: simple, table, json, fields or protobuf.");

  /** Options that tune etcd's client library. */
  private static final List<Option> WITHOUT_EFFECT =
      List.of(
          Option.value("--keepalive-time", "DURATION", ""),
          Option.value("--keepalive-timeout", "DURATION", ""),
          Option.value("--max-request-bytes", "NUMBER", ""),
          Option.value("--max-recv-bytes", "NUMBER", ""),
          Option.flag("--debug", ""));

  /** The last name of each option is the one that its variable has. */
  static final List<Option> ALL =
      Stream.of(
              List.of(
                  Session.ENDPOINTS,
                  TIMEOUT,
                  DIAL_TIMEOUT,
                  OUTPUT,
                  Session.HEX,
                  INSECURE_TRANSPORT,
                  UserOptions.TOKEN),
              EndpointDiscovery.ALL,
              TlsOptions.ALL,
              UserOptions.ALL,
              WITHOUT_EFFECT)
          .flatMap(List::stream)
          .toList();

  private EtcdctlOptions() {}

  /**
   * Returns the options that variables set, as words of a command line. An empty variable is not
   * set. Warns of each variable that has no effect, without its value, which can be a secret.
   *
   * @param typed the command line, which wins over variables
   * @throws UsageException if a variable is invalid
   */
  static List<String> ofVariables(Given typed, Session session) {
    var variables = new TreeMap<>(session.environment());
    variables.entrySet().removeIf(v -> !v.getKey().startsWith(PREFIX) || v.getValue().isEmpty());
    variables.remove(PREFIX + "API", "3");
    var words = new ArrayList<String>();
    for (var option : ALL) {
      var text = variables.remove(variable(option));
      if (text == null) {
        continue;
      }
      var value = option.isFlag() ? EtcdctlWords.bool(text) : text;
      if (typed.has(option.name())) {
        if (!typed.text(option.name()).equals(value)) {
          session.say(
              variable(option) + " has no effect: " + option.names().getLast() + " is given");
        }
      } else if (!UserOptions.ALL.contains(option)) {
        // UserOptions reads its variables itself, because it treats a colon in them differently.
        check(option, value);
        words.add(option.name() + "=" + value);
      }
    }
    variables.keySet().forEach(name -> session.say(name + " has no effect on this etcdctl"));
    return words;
  }

  private static String variable(Option option) {
    return PREFIX
        + option.names().getLast().substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** Refuses a value with the name of its variable. */
  private static void check(Option option, String value) {
    var allowed = option.values();
    if (option.equals(TIMEOUT) || option.equals(DIAL_TIMEOUT)) {
      Durations.parse(variable(option), value);
    } else if (option.equals(Session.ENDPOINTS)) {
      Node.parseList(variable(option), value, false);
    } else if (!allowed.isEmpty() && !allowed.contains(value)) {
      throw new UsageException(
          variable(option)
              + ": must be "
              + String.join(" or ", allowed)
              + ", got \""
              + value
              + "\"");
    }
  }

  static void warnOfThoseWithoutEffect(Given given, Session session) {
    for (var option : WITHOUT_EFFECT) {
      if (option.isFlag() ? given.flag(option.name()) : given.has(option.name())) {
        session.say(option.name() + " has no effect on this etcdctl");
      }
    }
  }
}
