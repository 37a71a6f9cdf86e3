package dev.kelvin.app.command;

import dev.kelvin.commandline.Given;

/** The code of a command that the node's program runs. */
@FunctionalInterface
interface Action {
  ParsedCommandLine run(Given given, Console console);
}
