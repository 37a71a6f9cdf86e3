package dev.kelvin.app.command;

import dev.kelvin.api.EtcdVersion;
import dev.kelvin.app.etcdflags.EtcdFlag;
import dev.kelvin.app.etcdflags.EtcdSources;
import dev.kelvin.app.etcdflags.EtcdTranslation;
import dev.kelvin.app.etcdflags.SrvDiscovery;
import dev.kelvin.app.options.OptionParser;
import dev.kelvin.app.options.OptionSources;
import dev.kelvin.app.options.Options;
import dev.kelvin.app.options.ServerOption;
import dev.kelvin.cli.Exit;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.Version;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.MemberFolder;
import dev.kelvin.datadir.StartException;
import java.util.Arrays;
import java.util.Map;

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
      Option.flag("--version", "Shows the release of etcd whose API a node has.");

  static final Command<Action> COMMAND =
      Command.<Action>of(
              "etcd",
              "",
              EtcdCommand::run,
              "Runs a node with etcd's flags, ETCD_* variables or configuration file.",
              "",
              "Flags of etcd that are not listed here are accepted, and have no effect. A flag that",
              "would do harm without effect is refused. KELVIN_* variables set all that etcd has no",
              "flag for, as for kelvin server.")
          .with(CONFIG_FILE)
          .with(Arrays.stream(EtcdFlag.values()).map(EtcdFlag::parsed).toArray(Option[]::new))
          .with(VERSION);

  private EtcdCommand() {}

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
    var flags = sources.values();
    var options = options(flags, console);
    // A member knows the others, and must start while the DNS fails.
    if (flags.containsKey(EtcdFlag.DISCOVERY_SRV) && !isMember(options)) {
      SrvDiscovery.apply(flags, SrvDiscovery::lookUp);
      options = options(flags, console);
    }
    return ParsedCommandLine.run(options, sources.warning());
  }

  private static Options options(Map<EtcdFlag, OptionSources.Value> flags, Console console) {
    var options = EtcdTranslation.options(flags);
    var defaults = EtcdTranslation.defaults(options.get(ServerOption.NAME).text(), flags);
    return OptionParser.parse(OptionSources.merge(options, defaults, console.environment(), null));
  }

  private static boolean isMember(Options options) {
    try {
      return DataDirectory.holdsMember(MemberFolder.locate(options.dataDir()));
    } catch (StartException e) {
      // The start says what is wrong with the directory.
      return false;
    }
  }
}
