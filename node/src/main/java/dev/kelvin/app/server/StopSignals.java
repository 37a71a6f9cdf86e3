package dev.kelvin.app.server;

import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Sets the exit code after SIGTERM and SIGINT. systemd takes the JVM's 143 and 130 for failures.
 */
@NullMarked
public final class StopSignals {
  private StopSignals() {}

  /**
   * Uses reflection, because the compiler's warning about {@code sun.misc} cannot be suppressed.
   */
  public static void exitWithZero() {
    try {
      var signal = Class.forName("sun.misc.Signal");
      var handlerType = Class.forName("sun.misc.SignalHandler");
      var exit =
          MethodHandles.lookup()
              .findStatic(System.class, "exit", MethodType.methodType(void.class, int.class));
      var handler =
          MethodHandleProxies.asInterfaceInstance(
              handlerType,
              MethodHandles.dropArguments(MethodHandles.insertArguments(exit, 0, 0), 0, signal));
      for (var name : List.of("TERM", "INT")) {
        signal
            .getMethod("handle", signal, handlerType)
            .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
      }
    } catch (ReflectiveOperationException e) {
      System.err.println("kelvin: --exit-zero-when-stopped has no effect in this JVM: " + e);
    }
  }
}
