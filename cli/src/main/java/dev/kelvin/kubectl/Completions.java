package dev.kelvin.kubectl;

import dev.kelvin.cli.command.Commands;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Option;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers kubectl when a shell asks it to complete a word: candidates, then a directive. */
@NullMarked
final class Completions {
  private static final String OFFER_FILES = ":0\n";
  private static final String OFFER_NO_FILES = ":4\n";

  private final String executable;
  private final Map<String, String> kubectlOptions = new HashMap<>();
  private Command<Action> program;
  private Command<Action> command;
  private int parameters;

  /** The option whose value comes next. */
  private @Nullable Option pending;

  private Completions(Command<Action> program, String executable) {
    this.program = program;
    this.command = program;
    this.executable = executable;
  }

  /** Completes the last word, which can be empty. */
  static String of(Command<Action> program, List<String> words, String executable) {
    var completions = new Completions(program, executable);
    var parts =
        words.stream()
            .flatMap(word -> word.startsWith("-") ? Stream.of(word.split("=", 2)) : Stream.of(word))
            .collect(Collectors.toCollection(ArrayList::new));
    var typed = parts.isEmpty() ? "" : parts.removeLast();
    parts.forEach(completions::take);
    if (completions.placeholder().equals("FILE") && !typed.startsWith("-")) {
      return OFFER_FILES;
    }
    try {
      return completions
              .candidates(typed)
              .filter(word -> word.startsWith(typed))
              .map(word -> word + "\n")
              .collect(Collectors.joining())
          + OFFER_NO_FILES;
    } catch (FailedException e) {
      // The command itself will say what is wrong.
      return OFFER_NO_FILES;
    }
  }

  private void take(String word) {
    if (pending != null) {
      if (Kubectl.OPTIONS.contains(pending)) {
        kubectlOptions.put(pending.name(), word);
      }
      pending = null;
    } else if (word.equals("--") && command.name().equals("ctl")) {
      program = Commands.KELVIN;
      command = program;
      parameters = 0;
    } else if (word.startsWith("-")) {
      pending =
          options()
              .filter(option -> !option.isFlag() && option.names().contains(word))
              .findFirst()
              .orElse(null);
    } else if (command.isGroup()) {
      command = command.command(word).orElse(command);
    } else {
      parameters++;
    }
  }

  private Stream<Option> options() {
    return Stream.concat(command.options().stream(), program.options().stream()).distinct();
  }

  /** What the help calls the next word. */
  private String placeholder() {
    if (pending != null) {
      return pending.parameter();
    }
    return parameters < command.parameters().size() ? command.parameters().get(parameters) : "";
  }

  private Stream<String> candidates(String typed) {
    if (pending == null && typed.startsWith("-")) {
      return options().map(option -> option.name() + "\t" + option.help());
    }
    if (pending == null && command.isGroup()) {
      return command.commands().stream()
          .filter(one -> !one.isForeign())
          .map(one -> one.name() + "\t" + one.help().getFirst());
    }
    var kubectl = new Kubectl(executable, kubectlOptions);
    return switch (placeholder()) {
      case "CLUSTER" -> kubectl.list(Cluster.TYPE, "").stream().map(Tree::name);
      case "KVBACKUP" -> kubectl.list(Cluster.BACKUP_TYPE, "").stream().map(Tree::name);
      case "POD" -> kubectl.list("pods", "app.kubernetes.io/name=kelvin").stream().map(Tree::name);
      case "NAMESPACE" -> kubectl.list("namespaces", "").stream().map(Tree::name);
      case "CONTEXT" -> kubectl.run("config", "get-contexts", "--output=name").lines();
      case "COMMAND...", "PROGRAM..." -> Stream.of("--");
      default -> pending == null ? Stream.empty() : pending.values().stream();
    };
  }
}
