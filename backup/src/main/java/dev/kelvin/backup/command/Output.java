package dev.kelvin.backup.command;

import dev.kelvin.backup.Condition;
import dev.kelvin.backup.JsonOutput;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Prints the outcome of a command, for people or as JSON. */
@NullMarked
final class Output {
  private final Session session;
  private final String resultFile;

  Output(Given given, Session session) {
    this.session = session;
    session.useJson(given.flag("--json"));
    resultFile = given.text("--result-file");
  }

  /** Returns the exit code. */
  int success(Record result, String text) throws IOException {
    session.progress("");
    session.println(session.json() ? JsonOutput.of(result) : text);
    writeResultFile(result);
    return Exit.OK;
  }

  void failure(Condition failure) throws IOException {
    session.progress("");
    if (session.json()) {
      session.println(JsonOutput.of(failure));
    }
    writeResultFile(failure);
  }

  void writeResultFile(Record result) throws IOException {
    if (!resultFile.isEmpty()) {
      Files.writeString(Path.of(resultFile), JsonOutput.of(result) + "\n");
    }
  }

  /** Prints a line on standard error. */
  void note(String text) {
    session.say(text);
  }
}
