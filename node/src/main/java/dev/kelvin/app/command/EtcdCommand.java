package dev.kelvin.app.command;

import dev.kelvin.app.etcdflags.EtcdFlag;
import dev.kelvin.app.etcdflags.EtcdOptions;
import dev.kelvin.app.etcdflags.EtcdSources;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.commandline.Version;
import dev.kelvin.server.EtcdVersion;
import java.util.Arrays;

/**
 * The command {@code kelvin etcd}. It runs a node for people and tools that start etcd. The program
 * {@code etcd} of images and packages runs this command.
 */
final class EtcdCommand {
  private static final Option CONFIG_FILE =
      Option.value(
          "--config-file",
          "FILE",
          "etcd's configuration file (YAML). All other flags and ETCD_* variables are then ignored.");

  private static final Option VERSION =
      Option.flag("--version", "Shows the release of etcd whose API a member has.");

  static final Command<Action> COMMAND =
      Command.<Action>of(
              "etcd",
              "",
              EtcdCommand::run,
              "Runs a member with etcd's flags, ETCD_* variables or configuration file.",
              "",
              "Flags of etcd that are not listed here have no effect, and the log says what happens",
              "instead. A flag that would do harm without effect is refused. KELVIN_* variables set",
              "all that etcd has no flag for, as for kelvin server.")
          .with(CONFIG_FILE)
          .with(Arrays.stream(EtcdFlag.values()).map(EtcdFlag::parsed).toArray(Option[]::new))
          .with(VERSION);

  private EtcdCommand() {}

  /** Refuses the commands of etcd that start a proxy. */
  static void refuseProxy(String command) {
    if (command.equals("gateway") || command.equals("grpc-proxy")) {
      throw new UsageException(
          "there is no etcd %s here: clients can connect to every member, also through a load balancer for TCP"
              .formatted(command));
    }
  }

  /**
   * Spells a word of the command line as the parser knows it. etcd's flags can begin with one dash.
   * Before etcd 3.6, the names of some began with "experimental".
   */
  static String word(String typed) {
    return typed.replaceFirst("^--?(?:experimental-)?(?=[a-z][a-z0-9-])", "--");
  }

  private static ParsedCommandLine run(Given given, Console console) {
    if (given.flag(VERSION.name())) {
      console.out().println("etcd Version: " + EtcdVersion.SERVER);
      console.out().println("Kelvin Version: " + Version.describe());
      return ParsedCommandLine.exit(Exit.OK);
    }
    var sources = new EtcdSources(given, CONFIG_FILE.name(), console.environment());
    var warnings = sources.warnings();
    var options = new EtcdOptions(console.environment(), warnings::add).of(sources.values());
    return ParsedCommandLine.run(options, String.join("\n", warnings));
  }
}
