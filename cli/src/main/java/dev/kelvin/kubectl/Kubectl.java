package dev.kelvin.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/** Runs kubectl, so that all its ways to log in work. A failure is a {@link FailedException}. */
@NullMarked
final class Kubectl {
  private static final Option NAMESPACE =
      Option.value("--namespace", "NAMESPACE", "Default: that of the context.").or("-n");
  private static final Option CONTEXT =
      Option.value("--context", "CONTEXT", "Default: kubectl's current context.");
  static final List<Option> OPTIONS =
      List.of(
          NAMESPACE,
          CONTEXT,
          Option.value("--kubeconfig", "FILE", "Default: KUBECONFIG, or ~/.kube/config."));

  private static final int MAX_OUTPUT_MIB = 32;
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration LOGIN_PATIENCE = Duration.ofMinutes(10);

  private final String executable;
  private final Map<String, String> options;

  Kubectl(String executable, Map<String, String> options) {
    this.executable = executable;
    this.options = new TreeMap<>(options);
  }

  /** The result keeps its context, even if the user switches to another while a command runs. */
  static Kubectl of(String executable, Given given) {
    var options = new HashMap<String, String>();
    OPTIONS.stream()
        .map(Option::name)
        .filter(given::has)
        .forEach(name -> options.put(name, given.text(name)));
    var kubectl = new Kubectl(executable, options);
    return given.text(CONTEXT.name()).isEmpty()
        ? kubectl.with(
            CONTEXT, kubectl.run("config", "view", "--output=jsonpath={.current-context}").strip())
        : kubectl;
  }

  /** Returns a kubectl for the namespace of an object. */
  Kubectl beside(Tree object) {
    return with(NAMESPACE, object.text("metadata.namespace"));
  }

  /** Returns kubectl for another context, with the namespace of that unless one is given. */
  Kubectl at(String context, String namespace) {
    var other = with(CONTEXT, context);
    other.options.remove(NAMESPACE.name());
    return namespace.isEmpty() ? other : other.with(NAMESPACE, namespace);
  }

  String context() {
    return options.getOrDefault(CONTEXT.name(), "");
  }

  private Kubectl with(Option option, String value) {
    var changed = new HashMap<>(options);
    changed.put(option.name(), value);
    return new Kubectl(executable, changed);
  }

  /** Returns the name of an object. Refuses one that kubectl could take for something else. */
  static String checkedName(String name) {
    if (!name.matches("[a-z0-9][-a-z0-9.]*")) {
      throw new UsageException(
          "a name has lower-case letters, digits and dashes, got \"" + name + "\"");
    }
    return name;
  }

  Optional<Tree> find(String type, String name) {
    var text = run("get", type, checkedName(name), "--ignore-not-found", "--output=json");
    return text.isBlank() ? Optional.empty() : Optional.of(Tree.parse(text));
  }

  Tree get(String type, String name) {
    return find(type, name)
        .orElseThrow(
            () -> new FailedException(Exit.NOT_FOUND, "there is no %s/%s".formatted(type, name)));
  }

  /** Lists objects by their labels. An empty selector means all. */
  List<Tree> list(String type, String selector) {
    return Tree.parse(run("get", type, "--selector=" + selector, "--output=json")).list("items");
  }

  Tree create(Tree manifest) {
    return Tree.parse(
        execute(
            new ProcessBuilder(),
            manifest.toString(),
            PATIENCE,
            "create",
            "--filename=-",
            "--output=json"));
  }

  String run(String... arguments) {
    return execute(new ProcessBuilder(), "", PATIENCE, arguments);
  }

  /** For the first request of a command, at which kubectl can ask the user to log in. */
  String runWithTerminal(String... arguments) {
    return execute(
        new ProcessBuilder().redirectInput(Redirect.INHERIT).redirectError(Redirect.INHERIT),
        "",
        LOGIN_PATIENCE,
        arguments);
  }

  List<String> command(String... arguments) {
    var command = new ArrayList<>(List.of(executable));
    command.addAll(List.of(arguments));
    options.forEach((name, value) -> command.add(name + "=" + value));
    return command;
  }

  private String execute(
      ProcessBuilder builder, String input, Duration patience, String... arguments) {
    Process process;
    try {
      process = builder.command(command(arguments)).start();
    } catch (IOException e) {
      throw new FailedException(Exit.FAILURE, "needs kubectl on the PATH: " + e.getMessage());
    }
    String why;
    try {
      var output = inBackground(() -> read(process.getInputStream()));
      var errors = inBackground(() -> read(process.getErrorStream()));
      // If kubectl does not read its input, its own error says why.
      var _ =
          inBackground(
              () -> {
                try (var writer = process.outputWriter(UTF_8)) {
                  return writer.append(input);
                }
              });
      var text = output.get(patience.toSeconds(), TimeUnit.SECONDS);
      if (process.waitFor(patience) && process.exitValue() == 0) {
        return text;
      }
      why = errors.get(patience.toSeconds(), TimeUnit.SECONDS).strip();
    } catch (TimeoutException e) {
      why = "no answer within " + patience.toSeconds() + " s";
    } catch (ExecutionException e) {
      why = String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      why = "interrupted";
    } finally {
      process.destroy();
    }
    throw new FailedException(
        Exit.FAILURE, "kubectl " + arguments[0] + " failed" + (why.isEmpty() ? "" : ": " + why));
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    var task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static String read(InputStream stream) throws IOException {
    var bytes = stream.readNBytes(MAX_OUTPUT_MIB << 20);
    if (stream.read() >= 0) {
      throw new IOException("the answer has more than " + MAX_OUTPUT_MIB + " MiB");
    }
    return new String(bytes, UTF_8);
  }
}
