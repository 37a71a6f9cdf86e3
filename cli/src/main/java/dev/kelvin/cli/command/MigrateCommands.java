package dev.kelvin.cli.command;

import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.SourceOptions;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Option;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Declares {@code kelvin migrate}. The module backup runs the commands, and {@code kelvin
 * completion} needs them without that module.
 */
@NullMarked
public final class MigrateCommands {
  static final String SUMMARY = "Moves the data of a running etcd into a new cluster.";

  public static final Option WORK_DIR =
      Option.value(
          "--work-dir",
          "DIR",
          System.getProperty("java.io.tmpdir"),
          "Needs room for one snapshot of etcd.");

  /** The commands. */
  public enum Verb {
    FOLLOW,
    STATUS,
    CUTOVER,
    ABANDON
  }

  private MigrateCommands() {}

  /** Declares the group, with the given code for each command. */
  public static <A> Command<A> declare(Function<Verb, A> actions) {
    return Command.group(
        "migrate",
        SUMMARY,
        command(
            Verb.FOLLOW,
            actions,
            "Copies etcd and its further changes, with the same revisions.",
            "Kelvin takes no other writes until the cutover. etcd is not changed.",
            "After the cutover, it renews etcd's leases in Kelvin until etcd is stopped.",
            "It can be stopped and started again."),
        command(
            Verb.STATUS,
            actions,
            "Shows how far the migration is.",
            "Without --from, the lag is the one that Kelvin last heard of."),
        command(
            Verb.CUTOVER,
            actions,
            "Stops the writes of etcd, compares all keys, and opens Kelvin.",
            "If no follow runs, it stays to renew etcd's leases in Kelvin until etcd is stopped."),
        command(
            Verb.ABANDON,
            actions,
            "Gives the migration up. etcd takes writes, and this Kelvin never will."));
  }

  private static <A> Command<A> command(Verb verb, Function<Verb, A> actions, String... help) {
    return Command.of(verb.name().toLowerCase(Locale.ROOT), "", actions.apply(verb), help)
        .with(SourceOptions.ALL.toArray(Option[]::new))
        .with(WORK_DIR)
        .with(Session.OPTIONS.toArray(Option[]::new));
  }
}
