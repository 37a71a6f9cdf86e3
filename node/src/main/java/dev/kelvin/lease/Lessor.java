package dev.kelvin.lease;

import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Reader;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.LeaseCommand;
import dev.kelvin.store.command.LeaseCommand.Checkpoint.Remaining;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseChange;
import dev.kelvin.store.model.LeaseListener;
import dev.kelvin.store.model.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Decides on the leader when leases expire. A decision takes effect through a log entry, which has
 * no effect in another term.
 *
 * <p>Before the lessor renews or ends a lease, it waits for a linearizable read index, and this
 * node must lead in the same term all that time. This proves that the node was still the leader
 * after the request arrived, and that it has applied everything that earlier leaders committed.
 * docs/internals/leases.md explains why this is safe.
 *
 * <p>Everything runs on one executor, where {@link LeaseForwarder} calls {@link #step} every {@link
 * LeaseForwarder#PERIOD} milliseconds. Only the methods of {@link LeaseListener} are called on the
 * apply thread.
 */
public final class Lessor implements LeaseListener {
  /**
   * Limit for the expiries of either kind of lease in one second. Leases may have been granted at
   * the same rate.
   */
  static final int RATE = 10_000;

  /**
   * Limit for the expiries that are on their way through the log. It is low because a lease can
   * have any number of keys.
   */
  static final int MAX_ENDING = 256;

  /**
   * The same limit for leases of a key's own. Each of these expiries costs about as much as a put.
   * They take at most a quarter of the requests that a node accepts.
   */
  static final int MAX_OWN_ENDING = 2048;

  /** Limit for the leases in one checkpoint entry. */
  static final int MAX_NOTES = 1000;

  private static final long RETRY_MILLIS = 1000;

  /**
   * A shorter time between two steps is no pause of the process, however short the election timeout
   * is.
   */
  private static final long MIN_PAUSE_MILLIS = 4 * LeaseForwarder.PERIOD;

  /** Receives the answers to queries. */
  public interface Answer {
    /** Called with the answers in the order of the queries. */
    void done(List<LeaseQuery.Times> times);

    /** This node does not lead, or cannot prove that it does. The caller asks again. */
    void unknown();
  }

  /** Explains the expiries of leases that clients hold. Called on the executor. */
  public interface Expiries {
    LeaseExpiry explain(long lease, long ttlSeconds);

    /** Called when the expiry has taken effect. */
    void expired(LeaseExpiry expiry);
  }

  private final Replica replica;
  private final Reader reader;
  private final Executor executor;
  private final LongSupplier clock;
  private final long extension;
  private final Queue<LeaseChange> changes = new ConcurrentLinkedQueue<>();
  private final LongAdder renewed = new LongAdder();
  private final LongAdder expired = new LongAdder();

  /** Whether to collect changes of leases. This is so only while this node leads. */
  private volatile boolean listening;

  private volatile boolean replaced;
  private volatile Optional<Expiries> expiries = Optional.empty();

  /** The term in which this node led at the last check; 0 if it did not lead. */
  private long term;

  /** Whether the cluster was no primary at the last check. Its leases then do not age. */
  private boolean frozen;

  /** The number of the cluster's promotions at the last check. */
  private long epoch;

  /** Null until the leadership in this term is confirmed. */
  private LeaseDeadlines deadlines;

  private boolean confirming;
  private boolean noting;
  private final ExpiryLimiter shared;
  private final ExpiryLimiter own;
  private long lastLook;

  /** The time of the leases' clock in milliseconds. See {@link #time}. */
  private long aged;

  /** The number of requests for a linearizable read index that are not answered yet. */
  private int asking;

  /**
   * The number of calls whose renewals wait for a log entry. The next renewals of their nodes wait
   * for them.
   */
  private int resetting;

  /**
   * Whether such a request or call has waited since the last one was answered. {@link
   * #unansweredFor} says for how many milliseconds.
   */
  private boolean unanswered;

  private long unansweredFor;

  /**
   * @param clock milliseconds, monotonic
   * @param extension milliseconds that a new leader adds to all leases for the time without a
   *     leader
   */
  public Lessor(
      Replica replica, Reader reader, Executor executor, LongSupplier clock, long extension) {
    this.replica = replica;
    this.reader = reader;
    this.executor = executor;
    this.clock = clock;
    this.extension = extension;
    lastLook = clock.getAsLong();
    aged = lastLook;
    shared = new ExpiryLimiter(RATE, MAX_ENDING, aged);
    own = new ExpiryLimiter(RATE, MAX_OWN_ENDING, aged);
  }

  // The methods below are called on the apply thread.

  @Override
  public void changed(List<LeaseChange> applied) {
    if (listening) {
      changes.addAll(applied);
    }
  }

  @Override
  public void replaced() {
    replaced = true;
  }

  // The methods below can be called on any thread.

  public void explainWith(Expiries explaining) {
    expiries = Optional.of(explaining);
  }

  /** The number of renewals that this node granted as the leader. */
  public long renewed() {
    return renewed.sum();
  }

  /** The number of expired leases that this node ended as the leader. */
  public long expired() {
    return expired.sum();
  }

  // The methods below run on the executor.

  /** Starts the expiries and checkpoints that are due. */
  public void step() {
    long now = leads();
    long time = time();
    if (now == 0) {
      return;
    }
    hear();
    if (frozen) {
      return;
    }
    // An unanswered request is repeated. Leases do not age until there is an answer.
    boolean due =
        deadlines == null || (unanswered && asking + resetting == 0) || deadlines.anyDue(time);
    if (due && !confirming) {
      confirming = true;
      confirm(
          confirmed -> {
            confirming = false;
            endDue(confirmed);
          },
          () -> confirming = false);
    }
    if (deadlines != null && !noting) {
      note(now);
    }
  }

  /**
   * Returns the time of the leases' clock, in milliseconds. The clock leaves out periods longer
   * than an election timeout in which clients got no answer. In such a period, this process or its
   * machine was paused, or this node got no linearizable read index or no log entry for a renewal,
   * because its disk hung or the other members did not answer.
   *
   * <p>How long a request waits is known only when it is answered. So the clock stands still as
   * soon as a request waits. When there is an answer, the clock moves on by the time that the
   * request waited, but by no more than an election timeout.
   */
  private long time() {
    long now = clock.getAsLong();
    long passed = now - lastLook;
    // If the monotonic clock went back, leases would live longer than they were granted for.
    assert passed >= 0 : "the clock went back by " + -passed + " ms";
    lastLook = now;
    if (passed <= Math.max(extension, MIN_PAUSE_MILLIS)) {
      if (unanswered) {
        unansweredFor += passed;
      } else {
        aged += passed;
      }
    }
    return aged;
  }

  /**
   * Returns the time to which the clock can move at once when a waiting request is answered. A
   * lease that is granted or renewed now counts from there.
   */
  private long latestTime() {
    return time() + Math.min(unansweredFor, extension);
  }

  /** Called when a request has got its read index or its log entry. */
  private void answered() {
    time();
    aged += Math.min(unansweredFor, extension);
    unansweredFor = 0;
    unanswered = asking + resetting > 0;
  }

  /** Answers queries. The answer is given on the executor, and there always is one. */
  public void ask(List<LeaseQuery> asked, Answer answer) {
    confirm(
        confirmed -> {
          if (!frozen) {
            answer(confirmed, asked, answer);
          } else if (asked.stream().anyMatch(LeaseQuery::renew)) {
            answer.unknown();
          } else {
            answer.done(asked.stream().map(ask -> fullTime(reader.lease(ask.lease()))).toList());
          }
        },
        answer::unknown);
  }

  private static LeaseQuery.Times fullTime(Lease lease) {
    return lease == null
        ? new LeaseQuery.Times(-1, 0)
        : new LeaseQuery.Times(lease.ttl(), lease.ttl());
  }

  /**
   * Sorts leases as etcd does: on the leader by the time at which they expire. Other members do not
   * know this time and sort by ID.
   */
  public List<Lease> inOrder(List<Lease> leases) {
    leads();
    if (deadlines == null) {
      return leases.stream().sorted(Comparator.comparingLong(Lease::id)).toList();
    }
    hear();
    return deadlines.inOrder(leases);
  }

  /**
   * Returns the term in which this node leads, or 0. When the term has changed, it forgets all
   * deadlines.
   */
  private long leads() {
    var status = replica.status();
    long now = status.role() == RaftStatus.Role.LEADER ? status.term() : 0;
    var standby = reader.journal().getStandby();
    frozen = standby.getRole() != ClusterRole.PRIMARY;
    if (now != term || replaced || standby.getEpoch() != epoch) {
      epoch = standby.getEpoch();
      replaced = false;
      listening = false;
      deadlines = null;
      changes.clear();
      term = now;
      unanswered = false;
      unansweredFor = 0;
    }
    return now;
  }

  private void confirm(LongConsumer then, Runnable otherwise) {
    long asked = leads();
    if (asked == 0) {
      otherwise.run();
      return;
    }
    time();
    asking++;
    unanswered = true;
    replica.barrier(
        executor,
        new Replica.Barrier() {
          @Override
          public void reached() {
            asking--;
            // This node led in one term from the request until now. So the read index came from
            // this node and not from another leader.
            if (leads() != asked) {
              otherwise.run();
              return;
            }
            if (resetting == 0) {
              answered();
            }
            if (deadlines == null) {
              // The order matters. Each change from now on is in the queue, in the store, or in
              // both.
              changes.clear();
              listening = true;
              deadlines = new LeaseDeadlines(reader.leases(), latestTime(), extension);
            }
            hear();
            then.accept(asked);
          }

          @Override
          public void failed(Replica.Failure failure) {
            asking--;
            otherwise.run();
          }
        });
  }

  private void hear() {
    if (deadlines != null) {
      long now = latestTime();
      for (var change = changes.poll(); change != null; change = changes.poll()) {
        deadlines.changed(change, now);
      }
    }
  }

  private void endDue(long confirmed) {
    endDue(confirmed, false, shared);
    endDue(confirmed, true, own);
  }

  private void endDue(long confirmed, boolean ownOnes, ExpiryLimiter pace) {
    long now = time();
    var held = deadlines;
    for (var lease : held.takeDue(now, pace.most(now), ownOnes)) {
      pace.begins();
      var why = expiries.filter(_ -> !ownOnes).map(each -> each.explain(lease.id, lease.ttl));
      propose(
          CommandKind.LEASE_EXPIRE,
          new LeaseCommand.Expire(confirmed, lease.id, why),
          result -> {
            hear();
            if (result == Result.DONE) {
              expired.increment();
              why.ifPresent(expiry -> expiries.orElseThrow().expired(expiry));
            }
            // If the result is unknown, the entry may still end the lease as long as this term
            // lasts. A second entry could then end a new lease with the same ID. A lease that is
            // gone is not queued again either.
            if (result != Result.UNKNOWN) {
              held.again(lease, time() + RETRY_MILLIS);
            }
            if (pace.ended()) {
              step();
            }
          });
    }
  }

  private void note(long leading) {
    long now = time();
    var held = deadlines;
    var leases = held.takeNotes(now, MAX_NOTES);
    if (leases.isEmpty()) {
      return;
    }
    noting = true;
    checkpoint(
        leading,
        leases.stream().map(l -> new Remaining(l.id, LeaseDeadlines.toNote(l, now))).toList(),
        result -> {
          noting = false;
          leases.forEach(lease -> held.noted(lease, result == Result.DONE, time()));
        });
  }

  private void answer(long confirmed, List<LeaseQuery> asked, Answer answer) {
    long now = latestTime();
    var held = deadlines;
    var resets = new ArrayList<LeaseDeadlines.Held>();
    for (var ask : asked) {
      var lease = ask.renew() ? held.get(ask.lease()) : null;
      if (lease != null && !lease.expiring()) {
        held.renew(lease, now);
        renewed.increment();
        if (lease.noted()) {
          resets.add(lease);
          held.resetBegins(lease);
        }
      }
    }
    if (resets.isEmpty()) {
      answer.done(times(asked));
      return;
    }
    resetting++;
    unanswered = true;
    // Otherwise, the next leader would give these leases only the time in the last checkpoint.
    checkpoint(
        confirmed,
        resets.stream().map(lease -> new Remaining(lease.id, 0)).toList(),
        result -> {
          resetting--;
          boolean success = result == Result.DONE;
          resets.forEach(lease -> held.resetEnds(lease, success));
          if (success && leads() == confirmed && deadlines == held) {
            answered();
            answer.done(times(asked));
          } else {
            answer.unknown();
          }
        });
  }

  private List<LeaseQuery.Times> times(List<LeaseQuery> asked) {
    long now = latestTime();
    return asked.stream().map(ask -> times(ask, deadlines.get(ask.lease()), now)).toList();
  }

  private static LeaseQuery.Times times(LeaseQuery ask, LeaseDeadlines.Held lease, long now) {
    if (ask.renew()) {
      return lease == null || lease.expiring()
          ? new LeaseQuery.Times(0, 0)
          : new LeaseQuery.Times(lease.ttl, lease.ttl);
    }
    return lease == null
        ? new LeaseQuery.Times(-1, 0)
        : new LeaseQuery.Times(lease.secondsLeft(now), lease.ttl);
  }

  private enum Result {
    DONE,
    VOID,

    /** The entry may be in the log. */
    UNKNOWN
  }

  private void checkpoint(long decided, List<Remaining> leases, Consumer<Result> then) {
    propose(CommandKind.LEASE_CHECKPOINT, new LeaseCommand.Checkpoint(decided, leases), then);
  }

  private void propose(CommandKind kind, LeaseCommand command, Consumer<Result> then) {
    replica.propose(
        kind,
        command.encode(),
        executor,
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            hear();
            then.accept(outcome instanceof Outcome.LeaseCommandDone ? Result.DONE : Result.VOID);
          }

          @Override
          public void failed(Replica.Failure failure) {
            then.accept(failure == Replica.Failure.TIMEOUT ? Result.UNKNOWN : Result.VOID);
          }
        });
  }
}
