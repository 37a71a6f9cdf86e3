package dev.kelvin.owner;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Shares something scarce among owners, such as threads. While there is room, a job starts at once.
 * Otherwise the owner that has caused least work lately goes first, and its jobs keep their order.
 *
 * <p>A job cannot be interrupted. So an owner that holds less than an even part of the capacity
 * does not wait for the others' jobs to end: it takes spare room. Thread-safe.
 */
@NullMarked
public final class Turns {
  private record Job(long weight, long arrivalNanos, LongConsumer start) {}

  private final LongSupplier capacity;
  private final LongUnaryOperator withSpare;
  private final boolean oneEach;
  private final NavigableSet<Lane> waiting =
      new TreeSet<>(
          Comparator.comparingDouble((Lane lane) -> lane.rank)
              .thenComparingLong(lane -> lane.ticket));
  private long used;
  private int busyLanes;
  private int waitingJobs;
  private long tickets;

  /**
   * @param capacity the weight of running jobs from which further ones wait
   * @param withSpare returns the most that may run, for a capacity
   */
  public Turns(LongSupplier capacity, LongUnaryOperator withSpare) {
    this(capacity, withSpare, false);
  }

  /**
   * @param oneEach whether an owner without a running job always starts one, whatever others hold
   */
  public Turns(LongSupplier capacity, LongUnaryOperator withSpare, boolean oneEach) {
    this.oneEach = oneEach;
    this.capacity = capacity;
    this.withSpare = withSpare;
  }

  /** Returns a new lane. An owner needs only one. */
  public Lane lane(Usage usage) {
    return new Lane(usage);
  }

  private void startWaiting() {
    while (!waiting.isEmpty()) {
      var lane = next();
      if (lane == null) {
        return;
      }
      waiting.remove(lane);
      var job = lane.jobs.remove();
      waitingJobs--;
      lane.usage.waited(System.nanoTime() - job.arrivalNanos);
      long weight = lane.take(job.weight);
      if (!lane.jobs.isEmpty()) {
        lane.line();
      }
      job.start.accept(weight);
    }
  }

  private @Nullable Lane next() {
    long most = capacity.getAsLong();
    if (!oneEach && used >= withSpare.applyAsLong(most)) {
      return null;
    }
    for (var lane : waiting) {
      if (lane.fits(lane.jobs.element().weight, most)) {
        return lane;
      }
    }
    return null;
  }

  /** The jobs of one owner. */
  public final class Lane {
    private final Usage usage;
    private final Queue<Job> jobs = new ArrayDeque<>(0);
    private long held;
    private double rank;
    private long ticket;

    private Lane(Usage usage) {
      this.usage = usage;
    }

    /**
     * Starts a job of the calling thread if it need not wait.
     *
     * @param weight at least 1
     * @return what the job must {@link #release}; 0 if it has not started
     */
    public long tryStart(long weight) {
      synchronized (Turns.this) {
        return waiting.isEmpty() && fits(weight, capacity.getAsLong()) ? take(weight) : 0;
      }
    }

    /**
     * Adds a job.
     *
     * @param start gets what the job must {@link #release}. It is called with a lock held, which
     *     keeps the order of jobs, and must only hand the job to a thread.
     */
    public void add(long weight, LongConsumer start) {
      synchronized (Turns.this) {
        jobs.add(new Job(weight, System.nanoTime(), start));
        waitingJobs++;
        if (jobs.size() == 1) {
          line();
        }
        startWaiting();
      }
    }

    public void release(long weight) {
      synchronized (Turns.this) {
        used -= weight;
        held -= weight;
        busyLanes -= held == 0 ? 1 : 0;
        if (!jobs.isEmpty()) {
          // The job that has ended was charged.
          waiting.remove(this);
          line();
        }
        startWaiting();
      }
    }

    /**
     * Whether a further job may wait. An owner gets seven eighths of the places that others leave.
     */
    public boolean hasRoom(int places) {
      synchronized (Turns.this) {
        return waitingJobs + jobs.size() / 7 < places;
      }
    }

    private boolean fits(long weight, long most) {
      long part = Math.ceilDiv(most, busyLanes + (held == 0 ? 1 : 0));
      return used < most
          || (oneEach && held == 0)
          || (held < part && used + Math.min(weight, most) <= withSpare.applyAsLong(most));
    }

    private long take(long weight) {
      long taken = Math.min(weight, capacity.getAsLong());
      busyLanes += held == 0 ? 1 : 0;
      held += taken;
      used += taken;
      return taken;
    }

    private void line() {
      rank = usage.rank();
      ticket = tickets++;
      waiting.add(this);
    }
  }
}
