package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Knows which output formats each command of etcdctl has. */
@NullMarked
final class EtcdctlFormats {
  private static final List<String> ONLY_SIMPLE = List.of("simple");

  private EtcdctlFormats() {}

  private static List<String> of(String command) {
    return switch (command) {
      case "get", "del", "lock", "elect" ->
          List.of("simple", "table", "json", "fields", "protobuf");
      case "put", "txn" -> List.of("simple", "json", "fields", "protobuf");
      case "watch", "member list", "endpoint health", "endpoint status", "endpoint hashkv" ->
          List.of("simple", "table", "json", "fields");
      case "member add",
          "member update",
          "member promote",
          "member remove",
          "move-leader",
          "auth status",
          "user get",
          "user list",
          "snapshot save" ->
          List.of("simple", "json");
      case "version",
          "defrag",
          "auth enable",
          "auth disable",
          "make-mirror",
          "check perf",
          "check datascale",
          "completion",
          "options" ->
          ONLY_SIMPLE;
      default -> List.of("simple", "json", "fields");
    };
  }

  /**
   * Warns of options for the output that have no effect on a command.
   *
   * @throws UsageException if a program would get another format than it asks for, and etcd's
   *     etcdctl fails too
   */
  static void check(String command, Given given, Session session) {
    if (session.form(Session.Form.PLAIN) == Session.Form.PLAIN) {
      return;
    }
    var format = given.text(Session.OUTPUT.name());
    var formats = of(command);
    if (!formats.contains(format)) {
      var problem =
          command + " has no output format " + format + ", only " + String.join(", ", formats);
      boolean runsAnyway =
          format.equals("table") || formats.equals(ONLY_SIMPLE) || command.equals("snapshot save");
      if (!runsAnyway) {
        throw new UsageException(problem);
      }
      session.say(problem);
    }
    if (given.flag("--value-only")) {
      session.say("--print-value-only has no effect on the format " + format);
    }
    if (session.hex()
        && (format.equals("protobuf") || (session.json() && !command.startsWith("member ")))) {
      session.say("--hex has no effect on the format " + format + " of " + command);
    }
  }
}
