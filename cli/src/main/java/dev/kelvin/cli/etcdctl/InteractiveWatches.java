package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.command.TransactionText;
import dev.kelvin.cli.keys.Watching;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The command {@code watch} of etcdctl. With {@code -i}, each line of input starts a watch. */
@NullMarked
final class InteractiveWatches {
  static final Option OPTION =
      Option.flag("--interactive", "Reads lines such as watch KEY --prefix from standard input.")
          .or("-i");

  private final Command<Action> line;
  private final Session session;
  private final CompletableFuture<RuntimeException> failure = new CompletableFuture<>();

  private InteractiveWatches(Command<Action> line, Session session) {
    this.line = line;
    this.session = session;
  }

  /**
   * @param line the command that a line of input has
   */
  static int run(Command<Action> line, Given given, Session session) throws IOException {
    if (given.flag(OPTION.name())) {
      var watches = new InteractiveWatches(line, session);
      watches.start(watches::read);
      throw watches.failure.join();
    }
    if (given.parameters().isEmpty()) {
      throw new UsageException("watch needs KEY [END]");
    }
    return Watching.watch(given, session);
  }

  /** As with etcdctl, the end of the input ends the program. */
  private int read() throws IOException {
    var in = new BufferedReader(new InputStreamReader(session.in(), StandardCharsets.ISO_8859_1));
    for (var text = in.readLine(); text != null; text = in.readLine()) {
      try {
        begin(text);
      } catch (UsageException e) {
        session.say(e.getMessage());
      }
    }
    throw new FailedException(Exit.FAILURE, "standard input has ended, and with it the watches");
  }

  private void begin(String text) {
    var words = TransactionText.words(text);
    if (words.isEmpty() || !words.getFirst().equals(line.name())) {
      throw new UsageException(
          "a line is watch KEY [END] with options; for progress, add --progress-notify to it");
    }
    var given = TransactionText.given(line, words.subList(1, words.size()));
    var client = session.client(session.endpoints(), session.timeout());
    start(Watching.of(given, client, session)::run);
  }

  private void start(Callable<Integer> task) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                task.call();
              } catch (RuntimeException e) {
                failure.complete(e);
              } catch (Exception e) {
                failure.complete(new UncheckedIOException(e.getMessage(), new IOException(e)));
              }
            });
  }
}
