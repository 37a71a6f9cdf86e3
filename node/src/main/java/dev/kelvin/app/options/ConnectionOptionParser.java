package dev.kelvin.app.options;

import com.google.common.primitives.Ints;
import dev.kelvin.server.etcd.ConnectionSettings;
import dev.kelvin.server.rest.BrowserRules;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Parses the options for the connections of clients and browsers. */
@NullMarked
final class ConnectionOptionParser {
  private static final Duration MAX_INTERVAL = Duration.ofDays(365);

  private ConnectionOptionParser() {}

  static ConnectionSettings grpc(OptionParser options) {
    var timeout =
        options.get(ServerOption.GRPC_KEEPALIVE_TIMEOUT, ConnectionOptionParser::interval);
    var interval =
        options.get(ServerOption.GRPC_KEEPALIVE_INTERVAL, ConnectionOptionParser::interval);
    // As in etcd, a timeout of 0 turns the pings off, too.
    return new ConnectionSettings(
        options.get(ServerOption.GRPC_KEEPALIVE_MIN_TIME, ConnectionOptionParser::interval),
        timeout.isZero() ? Duration.ZERO : interval,
        timeout.isZero() ? MAX_INTERVAL : timeout,
        options.get(ServerOption.MAX_CONCURRENT_STREAMS, ConnectionOptionParser::streams));
  }

  private static int streams(String text) {
    if (!text.matches("\\d{1,18}")) {
      throw new IllegalArgumentException("must be a number of calls, or 0 for no limit");
    }
    long streams = Long.parseLong(text);
    return streams == 0 ? Integer.MAX_VALUE : Ints.saturatedCast(streams);
  }

  private static Duration interval(String text) {
    var interval = OptionParser.duration(text);
    return interval.compareTo(MAX_INTERVAL) > 0 ? MAX_INTERVAL : interval;
  }

  static BrowserRules browsers(OptionParser options) {
    return new BrowserRules(
        options.get(ServerOption.CORS, text -> names(text, ConnectionOptionParser::origin)),
        options.get(ServerOption.HOST_WHITELIST, text -> names(text, host -> host)));
  }

  private static Set<String> names(String text, UnaryOperator<String> parser) {
    return text.isEmpty()
        ? Set.of()
        : Set.copyOf(OptionParser.list(text.toLowerCase(Locale.ROOT), parser));
  }

  private static String origin(String url) {
    if (!url.matches("[a-z][a-z0-9+.-]*://[^/*\\s]+/?")) {
      throw new IllegalArgumentException("must name each origin, like https://example.org");
    }
    // Browsers leave out the usual ports.
    return url.replaceFirst("/$", "").replaceFirst("^(http://.*):80$|^(https://.*):443$", "$1$2");
  }
}
