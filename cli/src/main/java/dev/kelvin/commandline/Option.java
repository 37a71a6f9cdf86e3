package dev.kelvin.commandline;

import java.util.List;
import java.util.stream.Stream;

/**
 * An option of a command.
 *
 * @param names all names, with their dashes; the first one is the canonical name
 * @param parameter the placeholder for the value in the help text; empty for a flag
 * @param values the allowed values; empty if any value is allowed
 * @param standard the default value; empty if there is none, or if the description explains it
 * @param help the description, in one or two lines. An option without one is accepted, but neither
 *     listed nor completed.
 */
public record Option(
    List<String> names, String parameter, List<String> values, String standard, String help) {
  public static Option flag(String name, String help) {
    return new Option(List.of(name), "", List.of("true", "false"), "", help);
  }

  public static Option value(String name, String parameter, String help) {
    return value(name, parameter, "", help);
  }

  public static Option value(String name, String parameter, String standard, String help) {
    return new Option(List.of(name), parameter, List.of(), standard, help);
  }

  public static Option choice(String name, List<String> values, String help) {
    return new Option(List.of(name), String.join("|", values), values, "", help);
  }

  /** Adds another name. */
  public Option or(String name) {
    var all = Stream.concat(names.stream(), Stream.of(name)).toList();
    return new Option(all, parameter, values, standard, help);
  }

  /** The canonical name, which is the key of the option's value in {@link Given}. */
  public String name() {
    return names.getFirst();
  }

  boolean isListed() {
    return !help.isEmpty();
  }

  public boolean isFlag() {
    return parameter.isEmpty();
  }

  /** Whether the value is a list, such as {@code HOST:PORT,...}. */
  boolean isList() {
    return parameter.endsWith(",...");
  }
}
