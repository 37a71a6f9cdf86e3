package dev.kelvin.cli.progress;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Shows the current step of a long operation, and the time since the first one. A terminal has one
 * line that changes. A log gets a line from time to time, and none of a short operation.
 * Thread-safe.
 */
@NullMarked
public final class ProgressLine {
  private static final String ERASE = "\r\033[K";

  /** The terminal cuts a line that is too long. One that wraps could not be erased. */
  private static final String UNWRAPPED = ERASE + "\033[?7l%s\033[?7h";

  private final PrintStream err;
  private final boolean terminal;
  private final Duration interval;
  private String text = "";
  private long beginNanos;
  private @Nullable Timer timer;

  public ProgressLine(PrintStream err, boolean terminal) {
    this(err, terminal, terminal ? Duration.ofMillis(200) : Duration.ofSeconds(30));
  }

  ProgressLine(PrintStream err, boolean terminal, Duration interval) {
    this.err = err;
    this.terminal = terminal;
    this.interval = interval;
  }

  /** Names the current step. An empty text ends the operation. */
  public synchronized void show(String step) {
    text = step;
    if (timer == null && !step.isEmpty()) {
      beginNanos = System.nanoTime();
      timer = new Timer("progress", true);
      var task =
          new TimerTask() {
            @Override
            public void run() {
              print();
            }
          };
      timer.schedule(task, interval.toMillis(), interval.toMillis());
    } else if (timer != null && step.isEmpty()) {
      timer.cancel();
      timer = null;
      err.print(terminal ? ERASE : "");
      err.flush();
    }
  }

  private synchronized void print() {
    if (!text.isEmpty()) {
      var line = text + " (" + Duration.ofNanos(System.nanoTime() - beginNanos).toSeconds() + " s)";
      err.print(terminal ? UNWRAPPED.formatted(line) : "kelvin: " + line + "\n");
      err.flush();
    }
  }
}
