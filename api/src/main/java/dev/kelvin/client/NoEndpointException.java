package dev.kelvin.client;

import java.util.Map;
import java.util.stream.Collectors;

/**
 * Thrown when, within the time limit, no endpoint answered or none could serve the request. Nothing
 * was changed. The message names each endpoint and its last failure.
 */
public final class NoEndpointException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final String PREFIX = "no endpoint answered: ";

  /**
   * @param happened the last failure of each endpoint, in the order in which the endpoints were
   *     given
   */
  NoEndpointException(Map<Endpoint, String> happened) {
    super(
        PREFIX
            + happened.entrySet().stream()
                .map(e -> e.getKey() + " " + e.getValue())
                .collect(Collectors.joining(", ")));
  }

  /** Each endpoint and its last failure, for a client that has asked only some of the endpoints. */
  public String failures() {
    return getMessage().substring(PREFIX.length());
  }
}
