package dev.kelvin.commandline;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A parsed command line: either a command to run, or a text to print.
 *
 * @param action the code of the command; null if there is a text
 * @param given the arguments of the command; null if there is a text
 * @param text the help or the version, if the command line asks for it; otherwise null
 */
public record Invocation<A>(A action, Given given, String text) {
  /**
   * Parses a command line.
   *
   * @throws UsageException if it is wrong
   */
  public static <A> Invocation<A> parse(Command<A> program, List<String> words) {
    var command = program;
    var path = program.name();
    var shared = program.isGroup() ? program.options() : List.<Option>of();
    boolean help = program.isGroup() && words.isEmpty();
    // Like etcdctl, kelvin accepts the shared options before the command, too.
    int at = program.isGroup() ? sharedOptions(words, shared) : 0;
    var arguments = new ArrayList<>(words.subList(0, at));
    while (command.isGroup() && at < words.size()) {
      var word = words.get(at++);
      if (isHelp(word)) {
        // `kelvin help COMMAND` is `kelvin COMMAND --help`.
        help = true;
      } else if (isVersion(word)) {
        return print(program.name() + " " + Version.describe() + "\n");
      } else {
        command = next(command, path, word);
        path += " " + command.name();
      }
    }
    arguments.addAll(words.subList(at, words.size()));
    int end = arguments.indexOf("--");
    var options = end < 0 ? arguments : arguments.subList(0, end);
    if (help || options.contains("--help") || options.contains("-h")) {
      return print(Help.of(command, path, shared));
    }
    if (command.isGroup()) {
      throw new UsageException("which command? See \"" + path + " --help\"");
    }
    var given = Given.parse(command, shared, arguments, StandardCharsets.UTF_8);
    return new Invocation<>(command.action(), given, null);
  }

  private static <A> Invocation<A> print(String text) {
    return new Invocation<>(null, null, text);
  }

  private static boolean isHelp(String word) {
    return word.equals("--help") || word.equals("-h") || word.equals("help");
  }

  private static boolean isVersion(String word) {
    return word.equals("--version") || word.equals("-V");
  }

  /** Returns the number of words before the command. */
  private static int sharedOptions(List<String> words, List<Option> shared) {
    int at = 0;
    while (at < words.size()
        && words.get(at).startsWith("-")
        && !isHelp(words.get(at))
        && !isVersion(words.get(at))) {
      var named = Given.Named.of(words.get(at), shared);
      at += named.option().isFlag() || named.value() != null ? 1 : 2;
    }
    return Math.min(at, words.size());
  }

  private static <A> Command<A> next(Command<A> group, String path, String name) {
    var see = ", see \"" + path + " --help\"";
    if (name.startsWith("-")) {
      throw new UsageException("unknown option " + name + see);
    }
    var command = group.command(name);
    if (command.isEmpty()) {
      var names = group.commands().stream().flatMap(c -> c.names().stream()).toList();
      var suggestion = Similar.suggestion(name, names);
      // Without the name of the program.
      var typed = (path + " " + name).split(" ", 2)[1];
      throw new UsageException(
          "unknown command " + typed + (suggestion.isEmpty() ? see : suggestion));
    }
    if (command.get().isForeign()) {
      var longer = path + " " + name;
      throw new UsageException(
          "options of " + longer + " come after it: see \"" + longer + " --help\"");
    }
    return command.get();
  }
}
