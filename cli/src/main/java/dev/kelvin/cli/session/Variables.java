package dev.kelvin.cli.session;

import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The environment variables for the options of clients, such as {@code KELVIN_ENDPOINTS} for {@code
 * --endpoints}.
 */
public final class Variables {
  private static final String KELVIN = "KELVIN_";
  private static final String ETCDCTL = "ETCDCTL_";

  private Variables() {}

  static String of(Option option) {
    return KELVIN + option.name().substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** The value of an option from the arguments, or else from its variable; empty if it has none. */
  static String text(Option option, Given given, Map<String, String> environment) {
    return given.has(option.name())
        ? given.text(option.name())
        : environment.getOrDefault(of(option), "");
  }

  /** Returns the environment as {@code kelvin} would have it if it had etcdctl's variables. */
  static Map<String, String> ofEtcdctl(Map<String, String> environment) {
    return environment.entrySet().stream()
        .filter(variable -> variable.getKey().startsWith(ETCDCTL) && !variable.getValue().isEmpty())
        .collect(
            Collectors.toMap(
                variable -> KELVIN + variable.getKey().substring(ETCDCTL.length()),
                Map.Entry::getValue));
  }

  /** Whether a variable is meant for clients, and not for a node. */
  public static boolean isForClients(String variable) {
    return Stream.of(List.of(Session.ENDPOINTS), TlsOptions.ALL, UserOptions.ALL, SourceOptions.ALL)
        .flatMap(List::stream)
        .anyMatch(option -> variable.equals(of(option)));
  }
}
