package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.keys.EtcdctlEvents;
import dev.kelvin.cli.session.Action;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Option;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A command line of etcdctl, sorted for the parser. In etcdctl, an option can stand anywhere, the
 * beginning of a command's name is enough, and a boolean has many spellings.
 *
 * @param path the full names of the command and its group, as far as they are known
 * @param rest all other words, in their order
 */
@NullMarked
record EtcdctlWords(List<String> path, List<String> rest) {
  static EtcdctlWords of(Command<Action> program, List<String> typed) {
    var path = new ArrayList<String>();
    var rest = new ArrayList<String>();
    var command = program;
    int parameters = 0;
    var left = new ArrayDeque<>(typed);
    while (!left.isEmpty() && !left.getFirst().equals("--")) {
      var word = left.removeFirst();
      if (word.startsWith("-") && word.length() > 1) {
        var parts = word.split("=", 2);
        // One name can have a value in one command, and none in another.
        var option =
            Stream.concat(options(command), options(program))
                .filter(o -> o.names().contains(parts[0]))
                .findFirst();
        boolean flag = option.isPresent() && option.get().isFlag();
        rest.add(flag && parts.length > 1 ? parts[0] + "=" + bool(parts[1]) : word);
        if (option.isPresent() && !flag && parts.length == 1 && !left.isEmpty()) {
          rest.add(left.removeFirst());
        }
      } else if (!command.isGroup()) {
        rest.add(word);
        parameters++;
      } else if (word.equals("help")) {
        rest.addFirst("--help");
      } else {
        var next = find(command, word);
        if (next.isEmpty()) {
          return unknown(path, rest, word);
        }
        command = next.get();
        path.add(command.name());
      }
    }
    if (parameters > 0 && command.options().contains(EtcdctlEvents.COMMAND)) {
      left.stream().skip(1).forEach(word -> rest.add(EtcdctlEvents.COMMAND.name() + "=" + word));
    } else {
      rest.addAll(left);
    }
    if (command.isGroup() && !path.isEmpty()) {
      // The error is that the command is missing, whatever its options are.
      rest.retainAll(List.of("--help", "-h"));
    }
    return new EtcdctlWords(path, rest);
  }

  /**
   * Returns words for which the parser names the mistake: an unknown option before the word, or the
   * word.
   */
  private static EtcdctlWords unknown(List<String> path, List<String> before, String word) {
    if (!path.isEmpty()) {
      return new EtcdctlWords(path, List.of(word));
    }
    return new EtcdctlWords(path, Stream.concat(before.stream(), Stream.of(word)).toList());
  }

  private static Stream<Option> options(Command<Action> command) {
    return Stream.concat(
        command.options().stream(), command.commands().stream().flatMap(EtcdctlWords::options));
  }

  private static Optional<Command<Action>> find(Command<Action> group, String word) {
    var begun =
        group.commands().stream()
            .filter(c -> !word.isEmpty() && c.name().startsWith(word))
            .toList();
    return begun.size() == 1 ? Optional.of(begun.getFirst()) : group.command(word);
  }

  /** Spells a boolean of Go as {@code true} or {@code false}. Any other text stays. */
  static String bool(String text) {
    return switch (text) {
      case "1", "t", "T", "True", "TRUE" -> "true";
      case "0", "f", "F", "False", "FALSE" -> "false";
      default -> text;
    };
  }

  /** The name of the command, such as {@code member list}. */
  String command() {
    return String.join(" ", path);
  }

  /** Returns all words, with more options after the command. */
  List<String> with(List<String> options) {
    return Stream.of(path, options, rest).flatMap(List::stream).toList();
  }
}
