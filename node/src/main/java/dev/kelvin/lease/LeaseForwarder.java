package dev.kelvin.lease;

import dev.kelvin.error.ApiError;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.model.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Forwards lease queries to the leader. There is one call at a time, which contains many queries.
 * New queries wait for the next call, which only an urgent query or {@link #step} causes. A query
 * without an answer is sent again until its timeout. This is safe, because repeating a query has no
 * further effect.
 */
public final class LeaseForwarder implements LeaseTimes {
  /** The interval at which {@link #step} must be called, in milliseconds. */
  public static final long PERIOD = 50;

  /** Limit for queries without an answer. Further ones are refused. */
  static final int MAX_WAITING = 1 << 16;

  /** Limit for the queries in one call. */
  static final int MAX_CALL = 8192;

  /** Sends queries to another member. The answer arrives on the executor of this class. */
  public interface Others {
    void ask(long leader, List<LeaseQuery> asked, Lessor.Answer answer);

    /** Called with each {@link LeaseForwarder#step}. */
    default void step() {}
  }

  private record Waiting(
      LeaseQuery ask, boolean urgent, long deadline, Executor executor, Answer answer) {}

  private final long self;
  private final Replica replica;
  private final Lessor lessor;
  private final Others others;
  private final Executor executor;
  private final LongSupplier clock;
  private final long timeout;
  private final Queue<Waiting> arrived = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicBoolean due = new AtomicBoolean();
  private volatile boolean closed;

  // The fields below are used only on the executor.

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  /** Lists of leases to sort. Each has a task of its own, so that renewals get in between. */
  private final ArrayDeque<Runnable> lists = new ArrayDeque<>();

  /** The queries of the call in progress; empty if there is none. */
  private List<Waiting> asking = List.of();

  /** Whether the waiting queries are to be sent as soon as possible. */
  private boolean wanted;

  /** Whether the last call failed. Then {@link #step} makes the next one. */
  private boolean pausing;

  /**
   * @param executor runs the work of this object and of the lessor
   * @param clock milliseconds, monotonic
   * @param timeout milliseconds after which a query is refused
   */
  public LeaseForwarder(
      long self,
      Replica replica,
      Lessor lessor,
      Others others,
      Executor executor,
      LongSupplier clock,
      long timeout) {
    this.self = self;
    this.replica = replica;
    this.lessor = lessor;
    this.others = others;
    this.executor = executor;
    this.clock = clock;
    this.timeout = timeout;
  }

  @Override
  public void ask(LeaseQuery ask, boolean urgent, Executor asker, Answer answer) {
    if (closed) {
      asker.execute(() -> answer.refused(ApiError.STOPPED));
    } else if (count.incrementAndGet() > MAX_WAITING) {
      count.decrementAndGet();
      asker.execute(() -> answer.refused(ApiError.TOO_MANY_REQUESTS));
    } else {
      arrived.add(new Waiting(ask, urgent, clock.getAsLong() + timeout, asker, answer));
      if ((urgent || closed) && due.compareAndSet(false, true)) {
        executor.execute(this::dispatch);
      }
    }
  }

  @Override
  public void inOrder(Supplier<List<Lease>> leases, Executor asker, Consumer<List<Lease>> answer) {
    executor.execute(
        () -> {
          lists.add(
              () -> {
                var ordered = lessor.inOrder(leases.get());
                hand(asker, () -> answer.accept(ordered));
              });
          if (lists.size() == 1) {
            executor.execute(this::sortNext);
          }
        });
  }

  private void sortNext() {
    var list = lists.remove();
    if (!lists.isEmpty()) {
      executor.execute(this::sortNext);
    }
    list.run();
  }

  /**
   * Answers the queries of another member, which considers this one the leader. The answer is given
   * on the executor.
   */
  void askHere(List<LeaseQuery> asked, Lessor.Answer answer) {
    executor.execute(() -> lessor.ask(asked, answer));
  }

  /** Called on the executor. */
  public void step() {
    lessor.step();
    others.step();
    pausing = false;
    gather();
    wanted = !waiting.isEmpty();
    refuse(
        clock.getAsLong(), replica.status().leader() == 0 ? ApiError.NO_LEADER : ApiError.TIMEOUT);
    dispatch();
  }

  private void gather() {
    for (var next = arrived.poll(); next != null; next = arrived.poll()) {
      waiting.add(next);
      wanted |= next.urgent;
    }
  }

  private void dispatch() {
    due.set(false);
    gather();
    if (closed) {
      // The executor can stop before the call is answered.
      waiting.addAll(asking);
      asking = List.of();
      refuse(Long.MAX_VALUE, ApiError.STOPPED);
      return;
    }
    long leader = replica.status().leader();
    if (!asking.isEmpty() || pausing || !wanted || waiting.isEmpty() || leader == 0) {
      return;
    }
    var call = new ArrayList<Waiting>();
    while (call.size() < MAX_CALL && !waiting.isEmpty()) {
      call.add(waiting.poll());
    }
    asking = call;
    wanted = !waiting.isEmpty();
    var asked = call.stream().map(Waiting::ask).toList();
    var answer =
        new Lessor.Answer() {
          @Override
          public void done(List<LeaseQuery.Times> times) {
            if (asking != call) {
              // The queries were refused when this node stopped.
              return;
            }
            asking = List.of();
            var answers = new ArrayList<Runnable>();
            for (int i = 0; i < call.size(); i++) {
              var to = call.get(i).answer;
              var known = times.get(i);
              answers.add(() -> to.done(known));
            }
            tell(call, answers);
            dispatch();
          }

          @Override
          public void unknown() {
            if (asking != call) {
              return;
            }
            asking = List.of();
            pausing = true;
            for (var question : call.reversed()) {
              waiting.addFirst(question);
            }
            if (closed) {
              dispatch();
            }
          }
        };
    if (leader == self) {
      lessor.ask(asked, answer);
    } else {
      others.ask(leader, asked, answer);
    }
  }

  /** Refuses waiting queries whose deadline is not after {@code now}. */
  private void refuse(long now, ApiError refusal) {
    var late = waiting.stream().filter(w -> w.deadline <= now).toList();
    if (!late.isEmpty()) {
      waiting.removeIf(w -> w.deadline <= now);
      tell(late, late.stream().<Runnable>map(w -> () -> w.answer.refused(refusal)).toList());
    }
  }

  /** Delivers the answers in order, with one task for each executor. */
  private void tell(List<Waiting> whom, List<Runnable> answers) {
    count.addAndGet(-whom.size());
    Map<Executor, List<Runnable>> byExecutor = new IdentityHashMap<>();
    for (int i = 0; i < whom.size(); i++) {
      byExecutor.computeIfAbsent(whom.get(i).executor, _ -> new ArrayList<>()).add(answers.get(i));
    }
    byExecutor.forEach((asker, tasks) -> hand(asker, () -> tasks.forEach(Runnable::run)));
  }

  private static void hand(Executor asker, Runnable answers) {
    try {
      asker.execute(answers);
    } catch (RejectedExecutionException e) {
      // The executor is shut down, so no caller waits for the answer any more.
      return;
    }
  }

  /** Refuses all waiting queries and all new ones. */
  public void close() {
    closed = true;
    executor.execute(this::dispatch);
  }
}
