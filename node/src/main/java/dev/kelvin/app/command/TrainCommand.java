package dev.kelvin.app.command;

import dev.kelvin.app.training.AotTraining;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.store.rocks.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The command {@code kelvin train DIR}. The build uses it to make later starts with the same JVM
 * faster.
 */
final class TrainCommand {
  static final Command<Action> COMMAND =
      Command.of(
          "train",
          "DIR",
          TrainCommand::run,
          "Part of the build: prepares fast starts. Unpacks the native library into DIR, for",
          "java.library.path of later starts. Then runs a node that a JVM can record",
          "(-XX:AOTCacheOutput=FILE). The node is one of three on loopback, and serves for",
          "some ten seconds. Its data are temporary.");

  private TrainCommand() {}

  /** Returns the options of the first node of the training, which starts like any other node. */
  private static ParsedCommandLine run(Given given, Console console) {
    try {
      var directory = Files.createDirectories(Path.of(given.parameter(0)));
      NativeLibrary.unpack(directory);
      var training = AotTraining.prepare(directory);
      return ParsedCommandLine.run(training.first(), training::begin);
    } catch (IOException e) {
      console.say("cannot train: " + e);
      return ParsedCommandLine.exit(Exit.FAILURE);
    }
  }
}
