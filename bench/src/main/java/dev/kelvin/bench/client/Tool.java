package dev.kelvin.bench.client;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.Programs;
import dev.kelvin.checker.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A command line, with the options that each of its commands gets. */
public record Tool(Path program, List<String> options) {
  /** Runs a command that must succeed, and returns its output with one character for each byte. */
  public String run(String... arguments) throws IOException, InterruptedException {
    return run(ByteString.EMPTY, arguments);
  }

  public String run(ByteString input, String... arguments)
      throws IOException, InterruptedException {
    var process = Programs.start(command(arguments));
    try (var in = process.getOutputStream()) {
      input.writeTo(in);
    }
    try (var out = process.getInputStream()) {
      var output = new String(out.readAllBytes(), StandardCharsets.ISO_8859_1);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(
            "%s failed: %s".formatted(String.join(" ", arguments), Expect.start(output)));
      }
      return output;
    }
  }

  /** Starts a command that goes on until it is closed. */
  public Agent start(Path log, String... arguments) throws IOException {
    return new Agent(Programs.start(command(arguments).redirectOutput(log.toFile())), log);
  }

  private ProcessBuilder command(String... arguments) {
    var words = new ArrayList<>(List.of(program.toString()));
    words.addAll(List.of(arguments));
    words.addAll(options);
    return ServerProcess.command(words).redirectErrorStream(true);
  }
}
