package dev.kelvin.app.options;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Where the log is written.
 *
 * @param stderr whether the console is standard error, and not standard output
 * @param console whether the console gets the lines, too, if there is a file
 */
@NullMarked
public record LogTarget(boolean stderr, boolean console, Optional<Path> file, Rotation rotation) {
  /** When a new file begins, and which old ones stay. Each limit is 0 for none. */
  public record Rotation(long maxBytes, int maxFiles, int maxDays) {}

  static LogTarget parse(OptionParser options) {
    var outputs = options.get(ServerOption.LOG_OUTPUT, LogTarget::outputs);
    return new LogTarget(
        outputs.contains("stderr"),
        outputs.stream().anyMatch(LogTarget::isConsole),
        outputs.stream().filter(output -> !isConsole(output)).findAny().map(OptionParser::path),
        options.get(ServerOption.LOG_ROTATION, LogTarget::rotation));
  }

  private static boolean isConsole(String output) {
    return output.equals("stdout") || output.equals("stderr");
  }

  private static List<String> outputs(String text) {
    var outputs = OptionParser.list(text, output -> output);
    long consoles = outputs.stream().filter(LogTarget::isConsole).count();
    long files = outputs.stream().filter(output -> output.contains("/")).count();
    if (consoles > 1 || files > 1 || consoles + files < outputs.size()) {
      throw new IllegalArgumentException(
          "must be stdout or stderr, a file such as ./kelvin.log, or one of each");
    }
    return outputs;
  }

  private static Rotation rotation(String text) {
    var fields = new HashMap<String, Integer>();
    for (var field : text.isEmpty() ? List.<String>of() : OptionParser.list(text, part -> part)) {
      if (!field.matches("max(size|backups|age)=\\d{1,9}")) {
        throw new IllegalArgumentException("must be like maxsize=100,maxbackups=5,maxage=7");
      }
      var parts = field.split("=", 2);
      fields.put(parts[0], Integer.valueOf(parts[1]));
    }
    return new Rotation(
        (long) fields.getOrDefault("maxsize", 0) << 20,
        fields.getOrDefault("maxbackups", 0),
        fields.getOrDefault("maxage", 0));
  }
}
