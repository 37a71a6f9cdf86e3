package dev.kelvin.bench.cluster;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Starts the programs that put load on the nodes, and ends them when this process ends. A program
 * that stayed would write to whichever server gets the ports next.
 */
public final class Programs {
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();
  private static boolean ending;

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(Programs::endAll, "programs-end"));
  }

  private Programs() {}

  /**
   * @throws IOException also if this process is ending; its other threads go on meanwhile
   */
  public static synchronized Process start(ProcessBuilder command) throws IOException {
    if (ending) {
      throw new IOException("the run was interrupted");
    }
    var process = command.start();
    RUNNING.add(process);
    process.onExit().thenAccept(RUNNING::remove);
    return process;
  }

  private static synchronized void endAll() {
    ending = true;
    RUNNING.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
