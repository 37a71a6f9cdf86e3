package dev.kelvin.app.command;

import java.io.PrintWriter;
import java.util.Map;

/** What a command of the node's program reads and writes, besides its arguments. */
public record Console(Map<String, String> environment, PrintWriter out, PrintWriter err) {
  /** Prints an error. */
  void say(String message) {
    err.println("kelvin: " + message);
  }
}
