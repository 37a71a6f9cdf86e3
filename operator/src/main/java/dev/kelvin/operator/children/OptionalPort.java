package dev.kelvin.operator.children;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A port that nodes open only if the spec asks for it. Otherwise the node does not get the variable
 * for this port. A version without the port would refuse the unknown variable.
 */
enum OptionalPort {
  CACHE("cache", Names.CACHE_PORT, "KELVIN_LISTEN_CACHE", e -> e.protocols().cache()),
  JSON("json", Names.JSON_PORT, "KELVIN_LISTEN_JSON", e -> e.protocols().json()),
  METRICS("metrics", Names.METRICS_PORT, "KELVIN_LISTEN_METRICS", e -> e.metrics().from() != null);

  final String portName;
  final int port;

  /** Environment variable that tells a node where to listen. */
  final String variable;

  private final Predicate<Effective> asked;

  OptionalPort(String portName, int port, String variable, Predicate<Effective> asked) {
    this.portName = portName;
    this.port = port;
    this.variable = variable;
    this.asked = asked;
  }

  /** The ports that a spec asks for. */
  static List<OptionalPort> open(Effective effective) {
    return Stream.of(values()).filter(d -> d.asked.test(effective)).toList();
  }

  /** Those of the open ports that have keys. */
  static List<OptionalPort> forClients(Effective effective) {
    return open(effective).stream().filter(port -> port != METRICS).toList();
  }
}
