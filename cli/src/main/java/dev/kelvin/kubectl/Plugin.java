package dev.kelvin.kubectl;

import dev.kelvin.cli.Main;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The main class of {@code kubectl kelvin}. It declares the commands. */
@NullMarked
public final class Plugin {
  private static final String CTL_EXAMPLE =
      "The command goes after two dashes: kubectl kelvin ctl demo -- get --prefix /shop/";
  private static final String EXEC_EXAMPLE =
      "The program goes after two dashes: kubectl kelvin exec demo -- etcdctl get --prefix /shop/";

  private Plugin() {}

  @FunctionalInterface
  private interface KubectlAction {
    int run(Given given, Session session, Kubectl kubectl) throws IOException;
  }

  /** The first argument is the name under which the launcher was started. */
  public static void main(String[] args) {
    var words = Arrays.copyOfRange(args, 1, args.length);
    var executable = System.getenv().getOrDefault("KUBECTL_PATH", "kubectl");
    if (args[0].equals("kubectl_complete-kelvin")) {
      System.out.print(Completions.of(program(executable), List.of(words), executable));
      return;
    }
    // Variables such as KELVIN_PASSWORD can be meant for another cluster.
    int exit = Main.run(program(executable), words, Map.of());
    if (exit == Exit.USAGE && !List.of(words).contains("--")) {
      var examples = Map.of("ctl", CTL_EXAMPLE, "exec", EXEC_EXAMPLE);
      Stream.of(words)
          .filter(examples::containsKey)
          .limit(1)
          .map(examples::get)
          .forEach(System.err::println);
    }
    Runtime.getRuntime().halt(exit);
  }

  /** Returns the commands, which call this kubectl. */
  static Command<Action> program(String executable) {
    Function<KubectlAction, Action> bound =
        action ->
            (given, session) -> {
              // For an empty context or namespace, kubectl would take the current one.
              given.refuseEmptyValues();
              return action.run(given, session, Kubectl.of(executable, given));
            };
    var options = new ArrayList<>(Kubectl.OPTIONS);
    options.add(Option.choice("--output", List.of("json"), "Prints the result as JSON.").or("-o"));
    return new Command<>(
        List.of("kubectl kelvin"),
        List.of(),
        List.of("Shows and steers the Kelvin clusters of a Kubernetes."),
        options,
        List.of(
            Command.of(
                "status",
                "CLUSTER",
                bound.apply(StatusCommand::run),
                "Shows what is wrong, the members and the backups.",
                "Exit code 1 if the cluster is not ready."),
            Command.of(
                    "console",
                    "CLUSTER",
                    bound.apply(ConsoleCommand::run),
                    "Serves the console to your browser, until Ctrl-C.")
                .with(ConsoleCommand.PORT)
                .with(PodTunnel.LOGIN, PodTunnel.NO_LOGIN, PodTunnel.POD),
            Command.of(
                    "ctl",
                    "CLUSTER COMMAND...",
                    bound.apply(CtlCommand::run),
                    "Runs a command of kelvin or etcdctl on a cluster.",
                    CTL_EXAMPLE)
                .with(PodTunnel.LOGIN, PodTunnel.NO_LOGIN, PodTunnel.POD),
            Command.of(
                    "exec",
                    "CLUSTER PROGRAM...",
                    bound.apply((given, _, kubectl) -> ExecCommand.run(given, kubectl)),
                    "Runs a program, with a forwarded port and credentials in its environment.",
                    EXEC_EXAMPLE)
                .with(PodTunnel.LOGIN, PodTunnel.NO_LOGIN, PodTunnel.POD),
            Command.of(
                    "backup",
                    "CLUSTER",
                    bound.apply(BackupCommand::run),
                    "Takes a snapshot into the backup destination, and waits for it.")
                .with(BackupCommand.NAME, Wait.TIMEOUT),
            Command.of(
                    "restore",
                    "NEW_CLUSTER",
                    bound.apply(RestoreCommand::run),
                    "Creates a cluster from backups, and waits until it is ready.",
                    "Needs --from or --filename.")
                .with(RestoreManifest.OPTIONS.toArray(Option[]::new))
                .with(RestoreCommand.DRY_RUN, Wait.TIMEOUT),
            Command.of(
                    "restart",
                    "CLUSTER",
                    bound.apply(RestartCommand::run),
                    "Replaces the pods one at a time, and waits for the last one.")
                .with(Wait.TIMEOUT),
            Command.of(
                    "replace",
                    "POD",
                    bound.apply(ReplaceCommand::run),
                    "Gives a pod a new member on a new volume, and waits for it.",
                    "A spare member joins first, so the cluster never lacks a voter.")
                .with(ReplaceCommand.CANCEL, ReplaceCommand.FORCE, Wait.TIMEOUT),
            Command.of(
                    "switchover",
                    "CLUSTER",
                    bound.apply(SwitchCommands::switchOver),
                    "Makes a primary the standby, and its standby the primary. Nothing is lost.")
                .with(
                    SwitchCommands.TO_CONTEXT,
                    SwitchCommands.TO_NAMESPACE,
                    SwitchCommands.TO_CLUSTER,
                    Wait.TIMEOUT),
            Command.of(
                    "failover",
                    "CLUSTER",
                    bound.apply(SwitchCommands::failOver),
                    "Opens a standby without its primary. It shows what the standby has, and asks.")
                .with(SwitchCommands.YES, Wait.TIMEOUT),
            Command.of(
                    "drill",
                    "CLUSTER",
                    bound.apply(RestoreCommand::drill),
                    "Creates CLUSTER-drill, a copy of a standby that takes writes. The standby goes on following.")
                .with(RestoreCommand.DRY_RUN, Wait.TIMEOUT),
            Command.of(
                    "report",
                    "CLUSTER",
                    bound.apply(ReportCommand::run),
                    "Writes an archive for a bug report, without secrets or values.")
                .with(ReportCommand.FILE)),
        null);
  }
}
