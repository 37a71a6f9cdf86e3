package dev.kelvin.client;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Says where a client connects to reach a node. TLS still checks the name of the node. */
@FunctionalInterface
@NullMarked
public interface Route {
  Route DIRECT = node -> node;

  /**
   * Returns the address for a new connection.
   *
   * @throws IOException if there is no way to the node now
   */
  Endpoint to(Endpoint node) throws IOException;
}
