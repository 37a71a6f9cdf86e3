package dev.kelvin.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs the loops of a replica. The raft loop and its clock run on the thread that sends and
 * receives the messages between members, so neither direction needs a thread switch. Each other
 * loop has a thread of its own.
 */
public final class ReplicaThreads {
  /** A tick, in nanoseconds. */
  public static final long TICK = TimeUnit.MILLISECONDS.toNanos(10);

  /** The longest time for which a {@link ProposalHold} lasts, in nanoseconds. */
  private static final long HOLD = TimeUnit.MILLISECONDS.toNanos(3);

  private static final long IDLE = TimeUnit.SECONDS.toNanos(1);

  /** How often the background thread looks for housekeeping, in nanoseconds. */
  private static final long BACKGROUND_IDLE = TimeUnit.MILLISECONDS.toNanos(100);

  private final RaftReplica replica;
  private final ReplicaEvents events;
  private final ScheduledExecutorService peers;
  private final EventLoopTask raft;
  private final List<Thread> threads = new ArrayList<>();
  private final List<Wakeup> wakeups = new ArrayList<>();
  private volatile boolean running = true;

  // Only the raft loop uses the fields below. Times are on the scale of System.nanoTime.

  private long nextTick;
  private long holdEnd;

  /** Gives the raft loop a turn at {@link #alarmTime}; null once it has rung. */
  private Future<?> alarm;

  private long alarmTime;

  /**
   * @param peers the single thread of the transport. No task on it may wait for {@link #stop},
   *     which itself waits for this thread.
   */
  public ReplicaThreads(RaftReplica replica, ReplicaEvents events, ScheduledExecutorService peers) {
    this.replica = replica;
    this.events = events;
    this.peers = peers;
    raft = new EventLoopTask(peers, this::raftStep, replica::raftHasWork, events::fatal);
  }

  public void start() {
    nextTick = System.nanoTime() + TICK;
    replica.mailbox().wokenBy(raft::wake);
    raft.wake();
    run("log", replica.logLoop().wakeup, replica::logStep, replica.logLoop()::hasWork, IDLE);
    run(
        "apply",
        replica.applyLoop().wakeup,
        replica::applyStep,
        replica.applyLoop()::hasWork,
        IDLE);
    run(
        "background",
        replica.background().wakeup,
        replica::backgroundStep,
        replica.background()::hasWork,
        BACKGROUND_IDLE);
  }

  /** Stops the replica and waits until its loops have ended. */
  public void stop() throws InterruptedException {
    replica.stop();
    if (threads.isEmpty()) {
      // The loops were never started, so no request is waiting.
      return;
    }
    try {
      peers.submit(this::lastTurn).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } finally {
      running = false;
      wakeups.forEach(Wakeup::wake);
    }
    for (var thread : threads) {
      thread.join();
    }
  }

  /** In this turn, the raft loop handles the stop and fails all waiting requests. */
  private void lastTurn() {
    raft.turn();
    raft.end();
  }

  private boolean raftStep() {
    long now = System.nanoTime();
    for (long late = now - nextTick; late >= 0; late -= TICK) {
      nextTick += TICK;
      replica.tick();
    }
    boolean held = replica.holdsProposals();
    if (held && now - holdEnd >= 0) {
      replica.endHold();
    }
    boolean worked = replica.raftStep();
    if (replica.holdsProposals()) {
      holdEnd = held ? holdEnd : now + HOLD;
      ringBy(holdEnd);
    }
    ringBy(nextTick + (replica.awaitedTicks() - 1) * TICK);
    return worked;
  }

  /** An earlier alarm stays, so a busy loop does not set a new one in every turn. */
  private void ringBy(long time) {
    if (alarm != null) {
      if (alarmTime - time <= 0) {
        return;
      }
      alarm.cancel(false);
    }
    alarmTime = time;
    alarm = peers.schedule(this::ring, time - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private void ring() {
    alarm = null;
    raft.turn();
  }

  private void run(
      String name, Wakeup wakeup, BooleanSupplier step, BooleanSupplier hasWork, long idle) {
    wakeups.add(wakeup);
    var thread =
        Thread.ofPlatform()
            .name("kelvin-" + name)
            .unstarted(
                () -> {
                  try {
                    loop(wakeup, step, hasWork, idle);
                  } catch (Throwable e) {
                    events.fatal(e);
                  }
                });
    threads.add(thread);
    thread.start();
  }

  private void loop(Wakeup wakeup, BooleanSupplier step, BooleanSupplier hasWork, long idle) {
    while (running) {
      if (step.getAsBoolean()) {
        continue;
      }
      wakeup.prepare();
      if (!running || hasWork.getAsBoolean()) {
        wakeup.cancel();
      } else {
        wakeup.sleep(idle);
      }
    }
  }
}
