package dev.kelvin.kubectl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Variables;
import dev.kelvin.commandline.Given;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The command {@code exec}. It gives a program the variables of etcdctl and of {@code kelvin}. */
@NullMarked
final class ExecCommand {
  private static final String KELVIN = "KELVIN_";
  private static final String ETCDCTL = "ETCDCTL_";

  /** The keys of a Secret with a certificate, by the variable that names the file. */
  private static final Map<String, String> FILES =
      Map.of("CACERT", "ca.crt", "CERT", "tls.crt", "KEY", "tls.key");

  private ExecCommand() {}

  static int run(Given given, Kubectl kubectl) throws IOException {
    try (var tunnel = new PodTunnel(Cluster.named(given.parameter(0), kubectl), given);
        var files = new TemporaryFiles()) {
      var variables = new HashMap<String, String>();
      tunnel
          .credentials()
          .ifPresent(
              user -> variables.putAll(Map.of("USER", user.name(), "PASSWORD", user.password())));
      // One endpoint, so that the variable is a URL for any program.
      var node = tunnel.open().getFirst();
      var local = tunnel.to(node);
      variables.put(
          "ENDPOINTS",
          "%s://%s:%d".formatted(node.tls() ? "https" : "http", local.host(), local.port()));
      if (node.tls()) {
        var secret = tunnel.certificate();
        for (var file : FILES.entrySet()) {
          var key = file.getValue();
          variables.put(file.getKey(), files.write(key, PodTunnel.value(secret, key)).toString());
        }
      }
      return execute(given.parameters().subList(1, given.parameters().size()), variables);
    }
  }

  private static int execute(List<String> command, Map<String, String> variables) {
    var builder = new ProcessBuilder(command).inheritIO();
    var environment = builder.environment();
    // These can be meant for another cluster.
    environment.keySet().removeIf(name -> Variables.isForClients(name.replace(ETCDCTL, KELVIN)));
    variables.forEach(
        (name, value) -> environment.putAll(Map.of(KELVIN + name, value, ETCDCTL + name, value)));
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new FailedException(Exit.FAILURE, String.valueOf(e.getMessage()));
    }
    // A program that is told to stop may still need its connection, for example to unlock.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  process.destroy();
                  process.onExit().join();
                }));
    return process.onExit().join().exitValue();
  }
}
