package dev.kelvin.commandline;

import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The parsed arguments of a command: its options and its parameters. */
public final class Given {
  private final List<String> words;
  private final List<Option> known;
  private final Charset charset;
  private final Map<String, List<String>> values = new HashMap<>();
  private final List<String> parameters = new ArrayList<>();

  private Given(List<String> words, List<Option> known, Charset charset) {
    this.words = words;
    this.known = known;
    this.charset = charset;
  }

  /**
   * Parses options and parameters, which can come in any order. Everything after {@code --} is a
   * parameter.
   *
   * @param shared the options that the command accepts in addition to its own
   * @param charset the encoding that turns parameters into bytes
   * @throws UsageException for an unknown option, a wrong value, or a wrong number of parameters
   */
  public static Given parse(
      Command<?> command, List<Option> shared, List<String> words, Charset charset) {
    var known = new ArrayList<>(command.options());
    known.addAll(shared);
    var given = new Given(words, known, charset);
    for (int i = 0; i < words.size(); i++) {
      var word = words.get(i);
      if (word.equals("--")) {
        given.parameters.addAll(words.subList(i + 1, words.size()));
        break;
      }
      if (!word.startsWith("-") || word.equals("-")) {
        given.parameters.add(word);
        continue;
      }
      var named = Named.of(word, known);
      var value = named.value();
      if (value == null && given.isValue(i + 1, named.option(), command)) {
        value = words.get(++i);
      }
      given.add(named, value);
    }
    given.count(command);
    return given;
  }

  /**
   * An option, as a word names it.
   *
   * @param value the value in the same word, as in {@code --limit=5}, {@code -w=json} or {@code
   *     -wjson}; null if there is none
   */
  record Named(Option option, String name, String value) {
    /**
     * @throws UsageException if there is no such option
     */
    static Named of(String word, List<Option> known) {
      int end = word.indexOf('=');
      if (word.length() > 2 && find(word.substring(0, 2), known).isPresent()) {
        end = 2;
      }
      var name = end < 0 ? word : word.substring(0, end);
      var option = find(name, known).orElseThrow(() -> unknown(name, known));
      if (end < 0) {
        return new Named(option, name, null);
      }
      return new Named(option, name, word.substring(word.charAt(end) == '=' ? end + 1 : end));
    }

    private static Optional<Option> find(String name, List<Option> known) {
      return known.stream().filter(option -> option.names().contains(name)).findFirst();
    }

    private static UsageException unknown(String name, List<Option> known) {
      // Every single letter is similar to every other.
      var names =
          known.stream()
              .flatMap(option -> option.names().stream())
              .filter(n -> n.startsWith("--"))
              .toList();
      return new UsageException(
          "unknown option "
              + name
              + (name.matches("-[0-9.].*")
                  ? "; a value that begins with a dash goes after --"
                  : Similar.suggestion(name, names)));
    }
  }

  /** Whether the word at this position is the value of the option before it. */
  private boolean isValue(int at, Option option, Command<?> command) {
    if (at == words.size()) {
      return false;
    }
    var word = words.get(at);
    if (option.isFlag()) {
      // If the command has parameters, it could be one.
      return command.parameters().isEmpty() && !word.startsWith("-");
    }
    // Another option is none: somebody has forgotten the value, or a variable is empty.
    return !word.equals("--") && Named.find(word.split("=", 2)[0], known).isEmpty();
  }

  private void add(Named named, String value) {
    var option = named.option();
    if (value == null && !option.isFlag()) {
      throw new UsageException(named.name() + " needs a value: " + option.parameter());
    }
    var text = value == null ? "true" : value;
    var allowed = option.values();
    var chosen =
        allowed.stream()
            .filter(option.isFlag() ? text::equals : text::equalsIgnoreCase)
            .findFirst();
    if (!allowed.isEmpty() && chosen.isEmpty()) {
      throw new UsageException(
          named.name()
              + ": must be "
              + String.join(" or ", allowed)
              + ", got \""
              + text
              + "\""
              + Similar.suggestion(text, allowed));
    }
    values.computeIfAbsent(option.name(), _ -> new ArrayList<>()).add(chosen.orElse(text));
  }

  private void count(Command<?> command) {
    var named = command.parameters();
    if (parameters.size() < command.least()) {
      var missing = String.join(" ", named.subList(parameters.size(), named.size()));
      throw new UsageException(command.name() + " needs " + missing);
    }
    if (parameters.size() > named.size() && !command.isRepeatable()) {
      var unexpected = command.secret() ? "" : " " + parameters.get(named.size());
      throw new UsageException(
          "unexpected argument"
              + unexpected
              + ": "
              + command.name()
              + (named.isEmpty() ? " takes none" : " takes " + String.join(" ", named)));
    }
  }

  /**
   * Refuses an option that was given several times, unless its value is a list. Without this check,
   * the last value counts, as with etcdctl.
   */
  public void refuseRepeatedOptions() {
    for (var option : known) {
      if (values(option.name()).size() > 1 && !option.isList()) {
        throw new UsageException(
            "option '%s' (%s) should be specified only once"
                .formatted(option.name(), option.isFlag() ? "BOOLEAN" : option.parameter()));
      }
    }
  }

  /** Refuses an option with an empty value. A variable without a value gives one. */
  public void refuseEmptyValues() {
    for (var option : known) {
      if (values(option.name()).contains("")) {
        throw new UsageException(
            option.name() + ": must not be empty; for its default, leave the option out");
      }
    }
  }

  public boolean has(String option) {
    return values.containsKey(option);
  }

  public boolean flag(String option) {
    return text(option).equals("true");
  }

  /** All values of an option, in order; empty if the option was not given. */
  public List<String> values(String option) {
    return values.getOrDefault(option, List.of());
  }

  /**
   * The value of an option, the last one if it was given several times. If it was not given, the
   * default value, or an empty text.
   */
  public String text(String option) {
    return has(option)
        ? values.get(option).getLast()
        : Named.find(option, known).map(Option::standard).orElse("");
  }

  /** The value of a numeric option, which is never negative; 0 if there is none. */
  public long number(String option) {
    var text = text(option);
    return text.isEmpty() && !has(option) ? 0 : number(option, text);
  }

  public int integer(String option) {
    long number = number(option);
    if (number > Integer.MAX_VALUE) {
      throw new UsageException(option + ": must be at most " + Integer.MAX_VALUE);
    }
    return (int) number;
  }

  /** The value of an option that can have decimals, and is never negative; 0 if there is none. */
  public double decimal(String option) {
    var text = text(option);
    if (text.matches("\\d*(\\.\\d+)?")) {
      return text.isEmpty() ? 0 : Double.parseDouble(text);
    }
    throw new UsageException(option + ": must be a number, got \"" + text + "\"");
  }

  /** The value of an option in seconds, which can have decimals; zero if there is none. */
  public Duration seconds(String option) {
    return Duration.ofNanos((long) (decimal(option) * TimeUnit.SECONDS.toNanos(1)));
  }

  /** The elements of a list such as {@code HOST:PORT,...}, which can be given in several parts. */
  public List<String> list(String option) {
    var text = has(option) ? String.join(",", values(option)) : text(option);
    return text.isEmpty() ? List.of() : List.of(text.split(","));
  }

  public static long number(String what, String text) {
    try {
      long number = Long.parseLong(text);
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      // The exception below reports it.
    }
    throw new UsageException(what + ": must be a number, got \"" + text + "\"");
  }

  /**
   * Parses the ID of a lease or a member. IDs are hexadecimal, as in the output of {@code kelvin}.
   */
  public static long id(String what, String text) {
    try {
      return Long.parseUnsignedLong(text, 16);
    } catch (NumberFormatException e) {
      throw new UsageException(
          what + ": must be an ID of up to 16 hex digits, as it is shown, got \"" + text + "\"");
    }
  }

  public List<String> parameters() {
    return parameters;
  }

  public String parameter(int at) {
    return parameters.get(at);
  }

  /** The bytes of a parameter that is a key or a value, exactly as they were typed. */
  public byte[] bytes(int at) {
    return encode(parameters.get(at));
  }

  /** Like {@link #bytes(int)}, for the value of an option. */
  public byte[] bytes(String option) {
    return encode(text(option));
  }

  private byte[] encode(String text) {
    if (text.indexOf('\ufffd') >= 0) {
      throw new UsageException(
          "an argument is not valid UTF-8; bytes of any kind can be given to put on standard input,"
              + " and to txn as \"\\x00\"");
    }
    return text.getBytes(charset);
  }

  /** The arguments as they were typed. */
  @Override
  public String toString() {
    return String.join(" ", words);
  }
}
