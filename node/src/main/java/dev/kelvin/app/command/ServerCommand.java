package dev.kelvin.app.command;

import dev.kelvin.app.options.Exposure;
import dev.kelvin.app.options.OptionParser;
import dev.kelvin.app.options.OptionSources;
import dev.kelvin.app.options.ServerOption;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.Version;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;

/** The command {@code kelvin server}. */
final class ServerCommand {
  private static final Option CONFIG =
      Option.value("--config", "FILE", "File with options, as lines kelvin.option=value.");
  private static final Option VERSION = Option.flag("--version", "Shows the version.").or("-V");

  static final Command<Action> COMMAND =
      Command.<Action>of(
              "server",
              "",
              ServerCommand::run,
              "Runs a member.",
              "",
              "Each option is also an environment variable (--data-dir: KELVIN_DATA_DIR) and a",
              "line of the --config file (kelvin.data-dir=...). The command line overrides the",
              "environment, and the environment overrides the file.",
              "An option without a value is off by default. --bootstrap means --bootstrap=true.")
          .with(CONFIG)
          .with(
              Arrays.stream(ServerOption.values())
                  .map(ServerCommand::option)
                  .toArray(Option[]::new))
          .with(VERSION);

  private ServerCommand() {}

  private static Option option(ServerOption option) {
    return option.flag()
        ? Option.flag(option.option(), option.help())
        : Option.value(option.option(), option.form(), option.standard(), option.help());
  }

  private static ParsedCommandLine run(Given given, Console console) {
    if (given.flag(VERSION.name())) {
      console.out().println("kelvin " + Version.describe());
      return ParsedCommandLine.exit(Exit.OK);
    }
    var values = new EnumMap<ServerOption, String>(ServerOption.class);
    for (var option : ServerOption.values()) {
      if (given.has(option.option())) {
        values.put(option, String.join(",", given.values(option.option())));
      }
    }
    var file = given.has(CONFIG.name()) ? Path.of(given.text(CONFIG.name())) : null;
    var options = OptionParser.parse(OptionSources.merge(values, console.environment(), file));
    Exposure.check(options);
    return ParsedCommandLine.run(options, () -> {});
  }
}
