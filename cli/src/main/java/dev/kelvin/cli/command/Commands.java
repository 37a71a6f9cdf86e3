package dev.kelvin.cli.command;

import dev.kelvin.cli.admin.Authentication;
import dev.kelvin.cli.admin.Members;
import dev.kelvin.cli.admin.Roles;
import dev.kelvin.cli.admin.Snapshots;
import dev.kelvin.cli.admin.StatusCommand;
import dev.kelvin.cli.admin.TenantCommands;
import dev.kelvin.cli.admin.Top;
import dev.kelvin.cli.admin.Usage;
import dev.kelvin.cli.admin.Users;
import dev.kelvin.cli.history.Export;
import dev.kelvin.cli.history.History;
import dev.kelvin.cli.history.HistoryListing;
import dev.kelvin.cli.history.Import;
import dev.kelvin.cli.history.KeyArgument;
import dev.kelvin.cli.history.PrefixRestore;
import dev.kelvin.cli.keys.Authors;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.keys.Leases;
import dev.kelvin.cli.keys.Watching;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Decoding;
import dev.kelvin.cli.session.Node;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.Slips;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Option;
import java.util.List;

/** Declares all commands of {@code kelvin}, including those that the program of the node runs. */
public final class Commands {
  private static final Option PREFIX =
      Option.flag("--prefix", "All keys that begin with KEY. All keys if KEY is empty.");
  private static final Option FROM_KEY = Option.flag("--from-key", "All keys from KEY on.");
  private static final Option PREV_KV = Option.flag("--prev-kv", "Also shows the previous value.");
  private static final Option INTERACTIVE =
      new Option(
          List.of("--interactive"),
          "",
          List.of("true", "false"),
          "true",
          "Asks for the password. With =false, reads it from standard input.");
  private static final Option CONSISTENCY =
      Option.choice(
          "--consistency",
          List.of("l", "s"),
          "l: linearizable, the default; s: serializable, the data of one member.");
  private static final Option PEER_URLS =
      Option.value("--peer-urls", "URL,...", "Addresses at which other members reach this one.");

  /** As etcdctl has it. */
  public static final Command<Action> PUT =
      command(
              "put",
              "KEY [VALUE]",
              Keys::put,
              "Stores a value. Without VALUE, reads it from standard input.")
          .with(
              Option.value(
                  "--lease", "ID", "Lease of the key. The key is deleted when the lease expires."),
              PREV_KV,
              Option.flag("--ignore-value", "Keeps the value and changes the lease."),
              Option.flag("--ignore-lease", "Keeps the lease and changes the value."));

  public static final Command<Action> GET =
      command(
              "get",
              "KEY [END]",
              Keys::get,
              "Shows a key, or the keys from KEY up to END.",
              "Exit code 3 if there is no such key.")
          .with(
              PREFIX,
              FROM_KEY,
              Option.value(
                  "--rev", "REVISION", "Reads at this revision. Default: the current one."),
              Option.value("--limit", "NUMBER", "The largest number of keys to show."),
              Option.flag("--keys-only", "Shows no values."),
              Option.flag("--count-only", "Shows only the number of keys."),
              Option.flag("--value-only", "Shows no keys.").or("--print-value-only"),
              Option.choice("--order", List.of("ascend", "descend"), "The sort order."),
              Option.choice(
                  "--sort-by",
                  List.of("key", "version", "create", "modify", "value"),
                  "What to sort by. Default: key."),
              CONSISTENCY);

  static final Command<Action> GUARDED_PUT = PUT.with(Slips.EMPTY);

  /** As etcdctl has it. */
  public static final Command<Action> DEL = deletion("KEY [END]").with(PREFIX, FROM_KEY, PREV_KV);

  static final Command<Action> GUARDED_DEL =
      deletion("[KEY] [END]")
          .with(
              Option.flag(PREFIX.name(), "All keys that begin with KEY."),
              FROM_KEY,
              Slips.ALL,
              PREV_KV);

  /** As etcdctl has it. */
  public static final Command<Action> SAVE =
      command(
          "save",
          "FILE",
          Snapshots::save,
          "Writes all data to a file.",
          "To restore it: kelvin server --bootstrap --from-snapshot FILE");

  /** The root of all commands. {@code --help} lists them in this order. */
  public static final Command<Action> KELVIN =
      new Command<>(
          List.of("kelvin"),
          List.of(),
          List.of(
              "A strongly consistent key-value store.",
              "",
              "Exit codes: 0 success; 1 failure; 2 wrong command line; 3 not found;",
              "4 a comparison did not hold; 5 no endpoint answered, nothing was changed;",
              "6 no answer to a write: check the data before you repeat it."),
          Session.OPTIONS,
          List.of(
              GUARDED_PUT,
              GET.with(Decoding.options()),
              GUARDED_DEL,
              command(
                      "watch",
                      "KEY [END]",
                      Watching::watch,
                      "Shows changes as they happen, until Ctrl-C.",
                      "Continues at another member if its own fails. No change is lost or repeated.")
                  .with(
                      PREFIX,
                      FROM_KEY,
                      Option.value(
                          "--rev",
                          "REVISION",
                          "Shows changes from this revision on. Default: only new changes."),
                      PREV_KV),
              command(
                  "txn",
                  "",
                  Transactions::run,
                  "Runs a transaction, which it reads from standard input.",
                  "Input as for etcdctl: comparisons, requests if they hold, requests if not.",
                  "An empty line ends each part:",
                  "    value(\"greeting\") = \"hello\"",
                  "",
                  "    put greeting \"hello again\"",
                  "",
                  "    get greeting",
                  "",
                  "Comparisons: value, version, create, mod or lease, with =, !=, < or >.",
                  "Requests: put, get and del, with their options.",
                  "Exit code 4 if a comparison did not hold."),
              command(
                      "history",
                      "[KEY]",
                      HistoryListing::run,
                      "Shows the versions of a key, or the changes of a prefix.",
                      "Exit code 3 if there are none.")
                  .with(HistoryListing.OPTIONS.toArray(Option[]::new))
                  .with(Decoding.options()),
              command(
                      "diff",
                      "",
                      History::diff,
                      "Shows how the keys with a prefix have changed.",
                      "Needs --prefix and --at.")
                  .with(History.DIFF_OPTIONS.toArray(Option[]::new))
                  .with(Decoding.options()),
              command(
                      "undo",
                      "",
                      History::undo,
                      "Puts the keys with a prefix back as they were, after a preview.",
                      "Needs --at, and --prefix or --all. Deletes the keys that were created later.",
                      "Exit code 4 if a key has changed since the preview.")
                  .with(History.AT, Authors.AUTHOR)
                  .with(PrefixRestore.OPTIONS.toArray(Option[]::new)),
              command(
                      "export",
                      "[FILE]",
                      Export::run,
                      "Writes the keys with a prefix to a file, or to standard output.",
                      "Needs --prefix. Exit code 3 if there is no such key.")
                  .with(PrefixRestore.PREFIX, KeyArgument.ESCAPED, History.AT),
              command(
                      "import",
                      "[FILE]",
                      Import::run,
                      "Writes the keys of an export into the cluster, after a preview.",
                      "Without FILE, reads standard input. Keys that the file lacks stay.",
                      "Exit code 4 if a key has changed since the preview.")
                  .with(Import.OPTIONS.toArray(Option[]::new)),
              command(
                      "usage",
                      "[PREFIX]",
                      Usage::run,
                      "Shows what fills the store: by prefix, and the largest keys.",
                      "Counts the keys that the user may read.")
                  .with(
                      Option.value(
                          "--since",
                          "DURATION|TIME",
                          "5m",
                          "The time in which writes are counted."),
                      Option.choice(
                          "--sort-by",
                          List.of("size", "versions", "writes"),
                          "What to sort the prefixes by. Default: size.")),
              command(
                      "top",
                      "",
                      Top::run,
                      "Shows the users and addresses that are busiest now.",
                      "Measures all members for two seconds. Needs the role root.")
                  .with(
                      Option.choice(
                          "--sort-by",
                          List.of("requests", "bytes", "watches"),
                          "What to sort the clients by. Default: requests.")),
              command(
                      "compact",
                      "REVISION|now",
                      Keys::compact,
                      "Discards the old versions of keys up to a revision.")
                  .with(Option.flag("--physical", "Waits until the versions are deleted.")),
              Command.group(
                  "lease",
                  "Grants, renews, shows and revokes leases.",
                  command(
                          "grant",
                          "TTL",
                          Leases::grant,
                          "Grants a lease of TTL seconds, or for a time such as 1h.")
                      .with(
                          Option.value("--id", "ID", "Lease ID. Default: the member chooses one.")),
                  command("revoke", "ID", Leases::revoke, "Revokes a lease and deletes its keys."),
                  command("keep-alive", "ID", Leases::keepAlive, "Renews a lease until Ctrl-C.")
                      .with(Option.flag("--once", "Renews the lease only once.")),
                  command("timetolive", "ID", Leases::timeToLive, "Shows how long a lease lasts.")
                      .with(Option.flag("--keys", "Also shows the keys of the lease.")),
                  command("list", "", Leases::list, "Shows all leases.")),
              Command.group(
                  "member",
                  "Shows and changes the members.",
                  command("list", "", Members::list, "Shows all members.").with(CONSISTENCY),
                  command(
                          "add",
                          "NAME",
                          Members::add,
                          "Adds a member. Its server then joins with --join.")
                      .with(
                          PEER_URLS,
                          Option.flag(
                              "--learner",
                              "Adds a learner, which does not vote until it is promoted.")),
                  command(
                          "update",
                          "ID",
                          Members::update,
                          "Changes the peer addresses of a member.")
                      .with(PEER_URLS),
                  command("promote", "ID", Members::promote, "Makes a learner a voter."),
                  command("remove", "ID", Members::remove, "Removes a member for good.")),
              command(
                  "move-leader",
                  "ID",
                  Members::moveLeader,
                  "Transfers leadership to a voter.",
                  "The current leader must be one of the endpoints."),
              command(
                      "status",
                      "",
                      StatusCommand::run,
                      "Shows the status of members.",
                      "Exit code 1 if one did not answer, 5 if none did.")
                  .with(Node.CLUSTER),
              Command.group(
                  "snapshot",
                  "Saves and checks snapshots.",
                  SAVE.with(Snapshots.ALLOW_STALE),
                  ofNode("status", "Checks a snapshot file and shows what is in it."),
                  ofNode("convert", "Writes a snapshot file in etcd's format.")),
              Command.group(
                  "auth",
                  "Enables and disables authentication.",
                  command(
                      "enable",
                      "",
                      Authentication::enable,
                      "Makes all clients log in.",
                      "There must be a user root. It gets the role root."),
                  command(
                      "disable", "", Authentication::disable, "Admits clients that do not log in."),
                  command(
                      "status", "", Authentication::status, "Shows whether clients must log in.")),
              Command.group(
                  "user",
                  "Manages users and the roles that they have.",
                  command("add", "NAME[:PASSWORD]", Users::add, "Adds a user.")
                      .withSecrets()
                      .with(
                          INTERACTIVE,
                          Option.value(
                              "--new-user-password", "PASSWORD", "The password of the new user."),
                          Option.flag(
                              "--no-password",
                              "Adds a user who needs a certificate in place of a password.")),
                  command("delete", "NAME", Users::delete, "Deletes a user."),
                  command("get", "NAME", Users::get, "Shows the roles of a user.")
                      .with(Option.flag("--detail", "Shows what these roles permit.")),
                  command("list", "", Users::list, "Shows all users."),
                  command("passwd", "NAME", Users::changePassword, "Changes a password.")
                      .withSecrets()
                      .with(INTERACTIVE),
                  command("grant-role", "NAME ROLE", Users::grantRole, "Gives a role to a user."),
                  command(
                      "revoke-role", "NAME ROLE", Users::revokeRole, "Takes a role from a user.")),
              Command.group(
                  "role",
                  "Manages roles, which permit users to read and write keys.",
                  command("add", "ROLE", Roles::add, "Adds a role, which permits nothing yet."),
                  command("delete", "ROLE", Roles::delete, "Deletes a role."),
                  command("get", "ROLE", Roles::get, "Shows what a role permits."),
                  command("list", "", Roles::list, "Shows all roles."),
                  command(
                          "grant-permission",
                          "ROLE read|write|readwrite KEY [END]",
                          Roles::grantPermission,
                          "Permits to read or write a key, or the keys from KEY up to END.")
                      .with(PREFIX, FROM_KEY),
                  command(
                          "revoke-permission",
                          "ROLE KEY [END]",
                          Roles::revokePermission,
                          "Revokes a permission, which must have the same KEY and END.")
                      .with(PREFIX, FROM_KEY)),
              TenantCommands.GROUP,
              command("backup", "", null, BackupCommands.SUMMARY),
              command("standby", "", null, StandbyCommands.SUMMARY),
              ofNode("server", "Runs a member."),
              ofNode("etcd", "Runs a member with etcd's flags."),
              ofNode("etcdutl", "Checks and restores snapshots with etcdutl's flags."),
              command("migrate", "", null, MigrateCommands.SUMMARY),
              ofNode("admin", "Manages a member, or the cluster through it."),
              ofNode("inspect", "Shows what is in the data directory of a stopped member."),
              ofNode("revert-import", "Gives an imported data directory back to etcd."),
              ofNode("completion", "Prints a script for command completion in bash or zsh.")),
          null);

  private Commands() {}

  private static Command<Action> command(
      String name, String parameters, Action action, String... help) {
    return Command.of(name, parameters, action, help);
  }

  private static Command<Action> deletion(String parameters) {
    return command(
        "del",
        parameters,
        Keys::delete,
        "Deletes a key, or the keys from KEY up to END.",
        "Exit code 3 if there was no such key.");
  }

  /** Declares a command that the program of the node runs. */
  private static Command<Action> ofNode(String name, String help) {
    return command(name, "", null, help);
  }
}
