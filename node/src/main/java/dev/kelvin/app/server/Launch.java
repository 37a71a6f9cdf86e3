package dev.kelvin.app.server;

import dev.kelvin.app.options.Options;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Passes objects that {@link dev.kelvin.app.Main} created before the start of Quarkus to the beans
 * that need them. Quarkus creates the beans itself, so {@link dev.kelvin.app.Main} cannot pass them
 * as arguments.
 *
 * @param whenServing called once all ports are open; must not block
 */
public record Launch(Options options, NodeFactory.Running running, Runnable whenServing) {
  private static final AtomicReference<Launch> CURRENT = new AtomicReference<>();

  public static void set(Launch launch) {
    if (!CURRENT.compareAndSet(null, launch)) {
      throw new IllegalStateException("launched twice in one process");
    }
  }

  static Launch current() {
    var launch = CURRENT.get();
    if (launch == null) {
      throw new IllegalStateException("not launched by the main class");
    }
    return launch;
  }
}
