package dev.kelvin.login;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs slow tasks for many users on few threads. Tasks for one user run one after the other, and
 * those for different users take turns. Tasks that have become quick run with the one before them.
 * After a failure, the next task for the same user is delayed. The number of waiting tasks is
 * limited, and so is the time for which they wait.
 */
final class LoginQueue {
  static final int MAX_WAITING = 20_000;

  /** Limit for one user, so that others find room. */
  private static final int MAX_WAITING_PER_USER = MAX_WAITING / 2;

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Each failure adds this to the delay, up to the tenth. */
  private static final long DELAY_MILLIS = 100;

  private static final int MAX_DELAYS = 10;
  private static final long FORGET_SECONDS = 60;

  /** Something to do for a user. */
  interface Task {
    /** Returns whether it succeeded. */
    boolean run();

    /** Whether {@link #run} takes only microseconds, and only repeats an earlier result. */
    default boolean isQuick() {
      return false;
    }

    /** Whether nobody waits for the result any more. */
    default boolean isAbandoned() {
      return false;
    }

    /** Called instead of {@link #run} if the task is abandoned or has waited for too long. */
    void expire();
  }

  private record Waiting(Task task, long since) {
    boolean expired() {
      return task.isAbandoned() || System.nanoTime() - since > PATIENCE_NANOS;
    }
  }

  private static final class Lane {
    private final Queue<Waiting> tasks = new ArrayDeque<>();
    private boolean active;
    private int failures;

    /** Whether it has been idle since {@link #forget} was last called. */
    private boolean idle;
  }

  private final ScheduledExecutorService threads;
  private final Executor prompt;

  /** When a task may next go to {@link #prompt}, as {@link System#nanoTime}. */
  private long nextPromptNanos = System.nanoTime();

  /** By user. Has only users with tasks or with recent failures. Guarded by this object. */
  private final Map<String, Lane> lanes = new HashMap<>();

  private int waiting;
  private boolean used;

  /**
   * @param threads gets nothing to do before the first task, so that a node without users needs no
   *     thread
   * @param prompt runs a task that waits alone, at most once a second. On a busy machine, threads
   *     with a low priority take longer for one password than etcdctl waits.
   */
  LoginQueue(ScheduledExecutorService threads, Executor prompt) {
    this.threads = threads;
    this.prompt = prompt;
  }

  /** Returns false if too many tasks wait already. */
  synchronized boolean add(String user, Task task) {
    var lane = lanes.get(user);
    if (waiting >= MAX_WAITING || lane != null && lane.tasks.size() >= MAX_WAITING_PER_USER) {
      return false;
    }
    if (!used) {
      used = true;
      threads.scheduleWithFixedDelay(
          this::forget, FORGET_SECONDS, FORGET_SECONDS, TimeUnit.SECONDS);
    }
    if (lane == null) {
      lane = new Lane();
      lanes.put(user, lane);
    }
    waiting++;
    lane.tasks.add(new Waiting(task, System.nanoTime()));
    if (!lane.active) {
      activate(user, lane);
    }
    return true;
  }

  private void activate(String user, Lane lane) {
    lane.active = true;
    lane.idle = false;
    if (waiting == 1 && lane.failures == 0 && System.nanoTime() - nextPromptNanos >= 0) {
      nextPromptNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
      prompt.execute(() -> runNext(user, lane));
      return;
    }
    threads.schedule(
        () -> runNext(user, lane),
        DELAY_MILLIS * Math.min(lane.failures, MAX_DELAYS),
        TimeUnit.MILLISECONDS);
  }

  private void runNext(String user, Lane lane) {
    var next = take(lane);
    while (next != null && next.expired()) {
      next.task.expire();
      next = take(lane);
    }
    boolean succeeded = false;
    try {
      succeeded = next == null || next.task.run();
      for (var quick = takeQuick(lane); quick != null; quick = takeQuick(lane)) {
        quick.task.run();
      }
    } finally {
      finish(user, lane, next != null, succeeded);
    }
  }

  private synchronized Waiting takeQuick(Lane lane) {
    var next = lane.tasks.peek();
    return next != null && next.task.isQuick() ? take(lane) : null;
  }

  private synchronized Waiting take(Lane lane) {
    var next = lane.tasks.poll();
    if (next != null) {
      waiting--;
    }
    return next;
  }

  private synchronized void finish(String user, Lane lane, boolean ran, boolean succeeded) {
    if (ran) {
      lane.failures = succeeded ? 0 : lane.failures + 1;
    }
    if (!lane.tasks.isEmpty()) {
      activate(user, lane);
      return;
    }
    lane.active = false;
    if (lane.failures == 0) {
      lanes.remove(user);
    }
  }

  /** Forgets the failures of users who have had no task since the last call. */
  private synchronized void forget() {
    lanes.values().removeIf(lane -> !lane.active && lane.idle);
    lanes.values().forEach(lane -> lane.idle = !lane.active);
  }

  /** Whether a user has no tasks and no recent failures. */
  synchronized boolean isClear(String user) {
    return !lanes.containsKey(user);
  }

  synchronized int waiting() {
    return waiting;
  }
}
