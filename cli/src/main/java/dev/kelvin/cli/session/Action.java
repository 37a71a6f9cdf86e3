package dev.kelvin.cli.session;

import dev.kelvin.commandline.Given;
import java.io.IOException;

/** The code of a command that asks a cluster. */
@FunctionalInterface
public interface Action {
  /** Returns the exit code. */
  int run(Given given, Session session) throws IOException;
}
