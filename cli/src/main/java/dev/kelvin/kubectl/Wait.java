package dev.kelvin.kubectl;

import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** Paces a command that waits for the operator, and tells the user what is going on. */
@NullMarked
final class Wait {
  static final Option TIMEOUT =
      Option.value(
          "--timeout", "DURATION", "30m", "How long to wait. The operator goes on afterwards.");

  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final Session session;
  private final String timeout;
  private final long deadlineNanos;
  private long pauseNanos = Duration.ofMillis(100).toNanos();
  private String lastProgress = "";

  Wait(Given given, Session session) {
    this.session = session;
    timeout = given.text(TIMEOUT.name());
    deadlineNanos = System.nanoTime() + Durations.positive(TIMEOUT.name(), timeout).toNanos();
  }

  /** Returns when it is time to look again. Fails after the timeout. */
  void pause(String progress) {
    if (System.nanoTime() - deadlineNanos > 0) {
      throw new FailedException(
          Exit.FAILURE,
          "not done after %s, and the operator goes on: %s".formatted(timeout, progress));
    }
    if (!progress.equals(lastProgress)) {
      session.say(progress);
      lastProgress = progress;
    }
    LockSupport.parkNanos(pauseNanos);
    pauseNanos = Math.min(MAX_PAUSE.toNanos(), 2 * pauseNanos);
  }
}
