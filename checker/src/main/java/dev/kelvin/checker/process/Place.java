package dev.kelvin.checker.process;

import java.util.List;

/**
 * Where the process of a server runs and listens.
 *
 * @param launcher the beginning of its command, for example {@code ip netns exec NAME}; may be
 *     empty
 * @param httpPort used by Kelvin nodes only
 */
public record Place(
    List<String> launcher, String host, int clientPort, int peerPort, int httpPort) {

  /** A place on the loopback interface, with ports that no other process gets. */
  public static Place onLoopback() {
    return new Place(List.of(), "127.0.0.1", FreePorts.take(), FreePorts.take(), FreePorts.take());
  }

  /** The same place with another launcher. */
  public Place startedBy(List<String> other) {
    return new Place(other, host, clientPort, peerPort, httpPort);
  }

  /** The same place for a Kelvin node whose limits do not depend on the machine. */
  public Place withHeap(int mib) {
    return startedBy(
        List.of("env", "KELVIN_JAVA_OPTS=" + ServerProcess.javaOptions() + " -Xmx" + mib + "m"));
  }
}
