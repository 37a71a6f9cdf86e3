package dev.kelvin.backup.primary;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs processes one at a time, and switches between them where they pause. A seed decides. */
@NullMarked
final class Turns {
  private final Random random;
  private final List<Runner> running = new ArrayList<>();
  private final Semaphore back = new Semaphore(0);
  private @Nullable Runner current;
  private @Nullable Throwable failure;

  /** Ends a process at its pause. */
  private static final class KilledError extends Error {
    private static final long serialVersionUID = 1;
  }

  private static final class Runner {
    final Semaphore turn = new Semaphore(0);
    boolean killed;
  }

  Turns(Random random) {
    this.random = random;
  }

  int count() {
    return running.size();
  }

  void start(Runnable work) {
    var process = new Runner();
    running.add(process);
    Thread.startVirtualThread(
        () -> {
          try {
            await(process);
            work.run();
          } catch (KilledError e) {
            // It leaves what it has done so far.
          } catch (RuntimeException | AssertionError e) {
            failure = e;
          } finally {
            running.remove(process);
            back.release();
          }
        });
  }

  /** Lets others go on. Outside of a process, it does nothing. */
  void pause() {
    var process = current;
    if (process != null && random.nextInt(3) == 0) {
      back.release();
      await(process);
    }
  }

  private static void await(Runner process) {
    process.turn.acquireUninterruptibly();
    if (process.killed) {
      throw new KilledError();
    }
  }

  /** Runs any process up to its next pause, or kills it there. */
  void advance(boolean kill) {
    var process = running.get(random.nextInt(running.size()));
    process.killed = kill;
    current = process;
    process.turn.release();
    back.acquireUninterruptibly();
    current = null;
    var failed = failure;
    failure = null;
    if (failed != null) {
      throw new AssertionError(failed);
    }
  }

  void killAll() {
    while (count() > 0) {
      advance(true);
    }
  }
}
