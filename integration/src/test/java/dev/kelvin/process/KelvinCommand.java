package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.testing.Finished;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The command line, as people start it.
 *
 * @param endpoints of nodes, separated by commas; what KELVIN_ENDPOINTS holds
 */
record KelvinCommand(String endpoints) {
  static KelvinCommand of(NodeProcess... nodes) {
    return new KelvinCommand(
        Arrays.stream(nodes).map(NodeProcess::clientAddress).collect(Collectors.joining(",")));
  }

  ProcessBuilder process(String... arguments) {
    var command = new ArrayList<>(List.of(NodeProcess.KELVIN.toString()));
    command.addAll(List.of(arguments));
    return environment(NodeProcess.command(command));
  }

  /** A shell that finds {@code kelvin}. */
  ProcessBuilder shell(String line) {
    var builder = environment(NodeProcess.command(List.of("bash", "-c", line)));
    builder
        .environment()
        .merge("PATH", NodeProcess.KELVIN.getParent() + ":", (path, bin) -> bin + path);
    return builder;
  }

  private ProcessBuilder environment(ProcessBuilder builder) {
    builder.environment().put("KELVIN_ENDPOINTS", endpoints);
    return builder;
  }

  Finished run(String... arguments) {
    return Finished.run(process(arguments));
  }

  Finished pipe(String input, String... arguments) {
    return Finished.run(process(arguments), input.getBytes(StandardCharsets.UTF_8));
  }

  /** What it writes when it succeeds; it has no complaints then. */
  String ok(String... arguments) {
    var result = run(arguments);
    assertEquals("", result.err(), () -> String.join(" ", arguments));
    assertEquals(0, result.exit(), () -> String.join(" ", arguments));
    return result.out();
  }
}
