package dev.kelvin.app.server;

import dev.kelvin.app.options.Options;
import dev.kelvin.login.Authenticator;
import dev.kelvin.runtime.Node;

/** Starts the node that the servers use. */
public interface NodeFactory {
  /** A running node. */
  interface Running {
    Node node();

    TlsOfPorts tls();

    Authenticator authenticator();

    /**
     * Transfers leadership to another voter if this node leads. Returns when that is done or has
     * taken an election timeout. The node continues to serve requests.
     */
    void handOver();

    /**
     * Runs an action when the node is removed from its cluster; at once if it is removed already.
     */
    void whenRemoved(Runnable action);

    /**
     * Runs an action when the node can serve requests; at once if that is so. The action must not
     * block.
     */
    void whenCaughtUp(Runnable action);

    /** Ends the node's threads and closes its files, within a limited time. */
    void close();
  }

  /**
   * @throws RuntimeException if the node cannot start; the message tells the user why
   */
  Running start(Options options);
}
