package dev.kelvin.task;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;
import org.jboss.logging.Logger;

/**
 * Lets threads that compute for long give way to those that serve requests. Such a thread still
 * gets all idle time, and a tenth of a processor that another thread wants. Java's own priorities
 * have no effect on Linux unless the process is root's. On other systems, this class does nothing.
 */
public final class LowPriority {
  private static final Logger LOG = Logger.getLogger(LowPriority.class);

  private static final Path THREADS = Path.of("/proc/self/task");
  private static final int NICE = 10;

  /** On Linux, this kind of target is one thread. */
  private static final int PRIO_PROCESS = 0;

  private static final int CALLING_THREAD = 0;

  private LowPriority() {}

  /** Returns a factory of the same threads, with a low priority. */
  public static ThreadFactory of(ThreadFactory threads) {
    return work ->
        threads.newThread(
            () -> {
              if (isLinux()) {
                lower(CALLING_THREAD);
              }
              work.run();
            });
  }

  /**
   * Lowers the priority of the JVM's optimizing compiler, which is busy for minutes after a start.
   * Most of the threads that it adds later inherit this.
   */
  public static void ofCompiler() {
    if (!isLinux()) {
      return;
    }
    try (var threads = Files.newDirectoryStream(THREADS)) {
      for (var thread : threads) {
        if (isCompiler(thread)) {
          lower(Integer.parseInt(thread.getFileName().toString()));
        }
      }
    } catch (IOException e) {
      LOG.debug("cannot find the threads of the compiler", e);
    }
  }

  private static boolean isLinux() {
    return System.getProperty("os.name").equals("Linux");
  }

  private static boolean isCompiler(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).startsWith("C2 Compiler");
    } catch (IOException ended) {
      return false;
    }
  }

  /** Unless the process is root's, the system keeps a priority that is lower already. */
  @SuppressWarnings("restricted")
  private static void lower(int thread) {
    var linker = Linker.nativeLinker();
    var number = ValueLayout.JAVA_INT;
    try {
      linker
          .downcallHandle(
              linker.defaultLookup().findOrThrow("setpriority"),
              FunctionDescriptor.ofVoid(number, number, number))
          .invokeExact(PRIO_PROCESS, thread, NICE);
    } catch (Throwable e) {
      LOG.debug("cannot lower the priority of a thread", e);
    }
  }
}
