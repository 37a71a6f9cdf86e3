package dev.kelvin.app.options;

import com.google.protobuf.ByteString;
import dev.kelvin.text.Bytes;
import dev.kelvin.trace.RequestLogSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The options of the request log.
 *
 * @param file empty if its lines are among those of the node's log
 */
@NullMarked
public record RequestLogOptions(boolean on, Optional<Path> file, RequestLogSettings settings) {
  static RequestLogOptions parse(OptionParser options) {
    var output = options.get(ServerOption.REQUEST_LOG, RequestLogOptions::output);
    return new RequestLogOptions(
        !output.equals("off"),
        Optional.of(output).filter(name -> name.contains("/")).map(OptionParser::path),
        new RequestLogSettings(
            options.get(ServerOption.REQUEST_LOG_SLOW, RequestLogOptions::nanos),
            options.get(ServerOption.REQUEST_LOG_SLOW_APPLY, RequestLogOptions::nanos),
            options.get(ServerOption.REQUEST_LOG_WRITES, RequestLogOptions::prefixes),
            options.get(ServerOption.REQUEST_LOG_READS, RequestLogOptions::prefixes)));
  }

  private static String output(String text) {
    if (!text.matches("log|off") && !text.contains("/")) {
      throw new IllegalArgumentException("must be log, off, or a file such as ./requests.log");
    }
    return text;
  }

  private static long nanos(String text) {
    return TimeUnit.NANOSECONDS.convert(OptionParser.duration(text));
  }

  private static List<ByteString> prefixes(String text) {
    return text.isEmpty() ? List.of() : OptionParser.list(text, RequestLogOptions::prefix);
  }

  private static ByteString prefix(String text) {
    if (text.equals("*")) {
      return ByteString.EMPTY;
    }
    if (text.isEmpty() || text.endsWith("*")) {
      throw new IllegalArgumentException(
          "must be prefixes such as /registry/secrets/, or * alone for all keys");
    }
    return Bytes.unescaped(text)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "must have a backslash only in \\\\, or in \\x with two hex digits"));
  }
}
