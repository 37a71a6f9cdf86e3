package dev.kelvin.cli;

import dev.kelvin.cli.command.Commands;
import dev.kelvin.cli.etcdctl.Etcdctl;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.client.UnknownOutcomeException;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Invocation;
import dev.kelvin.commandline.UsageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Finds and runs the command that the arguments name, and turns its outcome into an exit code. */
public final class CommandLine {
  private CommandLine() {}

  /**
   * Runs a command and returns its exit code. Wrong arguments, an unreachable cluster and errors of
   * the machine lead to a message on standard error, not to an exception.
   */
  public static int execute(Command<Action> program, String[] args, Session session) {
    try {
      try {
        return run(program, List.of(args), session);
      } finally {
        session.out().flush();
      }
    } catch (UsageException e) {
      session.say(e.getMessage());
      return Exit.USAGE;
    } catch (FailedException e) {
      session.say(e.getMessage());
      return e.exit();
    } catch (ServerException e) {
      session.say(session.client().endpoint() + " says: " + session.words(e));
      return e.code() == ServerException.NOT_FOUND ? Exit.NOT_FOUND : Exit.FAILURE;
    } catch (NoEndpointException e) {
      session.say(e.getMessage());
      return Exit.NO_ENDPOINT;
    } catch (UnknownOutcomeException e) {
      session.say(e.getMessage());
      return Exit.UNKNOWN_OUTCOME;
    } catch (IOException | UncheckedIOException e) {
      session.say("cannot read or write: " + e.getMessage());
      return Exit.FAILURE;
    } catch (OutOfMemoryError e) {
      session.say(
          "the request or its answer does not fit into memory; send less, ask for less (--limit),"
              + " or give it more: KELVIN_JAVA_OPTS=-Xmx2g");
      return Exit.FAILURE;
    }
  }

  private static int run(Command<Action> program, List<String> words, Session session)
      throws IOException {
    if (program == Commands.KELVIN && !words.isEmpty() && words.getFirst().equals(Etcdctl.NAME)) {
      return Etcdctl.run(words.subList(1, words.size()), session);
    }
    var invocation = Invocation.parse(program, words);
    if (invocation.text() != null) {
      session.print(invocation.text());
      return words.isEmpty() ? Exit.USAGE : Exit.OK;
    }
    session.configure(invocation.given(), false);
    return invocation.action().run(invocation.given(), session);
  }
}
