package dev.kelvin.lease;

import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Tracks when the leases of one leader's term expire, and when their remaining time is due for a
 * checkpoint. Times are milliseconds of the leader's clock.
 *
 * <p>A renewal changes only the deadline. The lease moves in the queue when its old time comes. Not
 * thread-safe.
 */
final class LeaseDeadlines {
  /**
   * How many leases can expire within one second after a change of leader. The others are
   * postponed.
   */
  static final int ENDS_PER_SECOND = Lessor.RATE * 3 / 4;

  static final long NOTE_MILLIS = 5 * 60_000;

  private static final long SECOND = 1000;

  /** A lease with its deadline. */
  static final class Held {
    final long id;
    final long ttl;
    final boolean own;

    /** The remaining seconds in the last checkpoint; 0 if the lease has its whole time. */
    private long remaining;

    private long deadline;

    /**
     * The number of the grant or renewal that set the deadline. It orders leases that have the same
     * deadline.
     */
    private long turn;

    /**
     * The lease's position in the queue. It is at or before the deadline, or after it when an
     * expiry is tried again.
     */
    private long queued;

    private long noteAt;
    private boolean toNote;

    /** Whether a checkpoint is on its way, or failed and may still be in the log. */
    private boolean noting;

    /** How many checkpoints are on their way that give the lease its whole time again. */
    private int resets;

    private boolean expiring;

    private Held(long id, long ttl, boolean own, long remaining) {
      this.id = id;
      this.ttl = ttl;
      this.own = own;
      this.remaining = remaining;
    }

    /** Whether the lease is being ended. It cannot be renewed any more. */
    boolean expiring() {
      return expiring;
    }

    /** Whether the next leader may give the lease less than its whole time. */
    boolean noted() {
      return remaining != 0 || noting;
    }

    /** The remaining time in seconds, rounded down as in etcd. */
    long secondsLeft(long now) {
      return Math.max(0, (deadline - now) / SECOND);
    }
  }

  private final Map<Long, Held> held = new HashMap<>();
  private long turns;
  private final TreeSet<Held> sharedByEnd = byEnd();
  private final TreeSet<Held> ownByEnd = byEnd();
  private final TreeSet<Held> byNote =
      new TreeSet<>(
          Comparator.<Held>comparingLong(lease -> lease.noteAt).thenComparingLong(l -> l.id));

  /**
   * Takes over the leases as a new leader. No lease expires earlier than it would have without the
   * change of leader. If more leases would expire at once than the leader can end, some are
   * postponed.
   *
   * @param extension milliseconds that are added for the time without a leader
   */
  LeaseDeadlines(Collection<Lease> leases, long now, long extension) {
    var shared = new ArrayList<Held>();
    var own = new ArrayList<Held>();
    for (var lease : leases) {
      var known = new Held(lease.id(), lease.ttl(), lease.own(), lease.remaining());
      known.deadline = now + extension + lease.due() * SECOND;
      (lease.own() ? own : shared).add(known);
    }
    begin(shared, now);
    begin(own, now);
  }

  private static TreeSet<Held> byEnd() {
    return new TreeSet<>(
        Comparator.<Held>comparingLong(lease -> lease.queued).thenComparingLong(l -> l.id));
  }

  private TreeSet<Held> byEnd(boolean own) {
    return own ? ownByEnd : sharedByEnd;
  }

  private void begin(List<Held> order, long now) {
    order.sort(Comparator.<Held>comparingLong(l -> l.deadline).thenComparingLong(l -> l.id));
    for (int i = ENDS_PER_SECOND; i < order.size(); i++) {
      var lease = order.get(i);
      long earliest = order.get(i - ENDS_PER_SECOND).deadline + SECOND;
      lease.deadline = Math.max(lease.deadline, earliest);
    }
    for (var lease : order) {
      held.put(lease.id, lease);
      queue(lease, lease.deadline);
      long due = lease.remaining > 0 ? lease.remaining : lease.ttl;
      noteLater(lease, due, now + NOTE_MILLIS);
    }
  }

  int size() {
    return held.size();
  }

  /** Null if there is no such lease. */
  Held get(long id) {
    return held.get(id);
  }

  /** Orders leases by the time at which they expire if none is renewed. Unknown ones come last. */
  List<Lease> inOrder(List<Lease> leases) {
    record Place(long deadline, long turn, Lease lease) {}
    return leases.stream()
        .map(
            lease -> {
              var known = held.get(lease.id());
              return known == null
                  ? new Place(Long.MAX_VALUE, 0, lease)
                  : new Place(known.deadline, known.turn, lease);
            })
        .sorted(
            Comparator.comparingLong(Place::deadline)
                .thenComparingLong(Place::turn)
                .thenComparingLong(place -> place.lease.id()))
        .map(Place::lease)
        .toList();
  }

  void changed(LeaseChange change, long now) {
    switch (change) {
      case LeaseChange.Granted(long id, long ttl, boolean own) -> {
        if (!held.containsKey(id)) {
          var lease = new Held(id, ttl, own, 0);
          lease.deadline = now + ttl * SECOND;
          lease.turn = ++turns;
          held.put(id, lease);
          queue(lease, lease.deadline);
          noteLater(lease, ttl, now + NOTE_MILLIS);
        }
      }
      case LeaseChange.Gone(long id) -> {
        var lease = held.remove(id);
        if (lease != null) {
          boolean queued = byEnd(lease.own).remove(lease);
          // A lease in no queue would never have expired.
          assert queued || lease.expiring : "lease " + id + " was in no queue";
          byNote.remove(lease);
        }
      }
      case LeaseChange.Checkpointed(long id, long remaining) -> {
        var lease = held.get(id);
        if (lease != null) {
          lease.remaining = remaining;
          if (remaining == 0 && !lease.expiring) {
            // An earlier leader may have renewed the lease.
            renew(lease, now);
          }
        }
      }
    }
  }

  /** Gives a lease its whole time again. Never shortens the time that is left. */
  void renew(Held lease, long now) {
    lease.deadline = Math.max(lease.deadline, now + lease.ttl * SECOND);
    lease.turn = ++turns;
    if (!lease.toNote) {
      noteLater(lease, lease.ttl, now + NOTE_MILLIS);
    }
  }

  private void queue(Held lease, long at) {
    // If a queued lease got another position, the queue could not find it any more.
    assert !byEnd(lease.own).contains(lease) : "lease " + lease.id + " is queued already";
    lease.queued = at;
    byEnd(lease.own).add(lease);
  }

  private void noteLater(Held lease, long seconds, long at) {
    lease.toNote = seconds * SECOND > NOTE_MILLIS;
    if (lease.toNote) {
      lease.noteAt = at;
      byNote.add(lease);
    }
  }

  /** Whether leases may have expired. */
  boolean anyDue(long now) {
    return anyDue(sharedByEnd, now) || anyDue(ownByEnd, now);
  }

  private static boolean anyDue(TreeSet<Held> byEnd, long now) {
    return !byEnd.isEmpty() && byEnd.first().queued <= now;
  }

  /**
   * Takes expired leases from the queue. They cannot be renewed from now on.
   *
   * @param own whether to take leases of a key's own, or all others
   */
  List<Held> takeDue(long now, int most, boolean own) {
    var due = new ArrayList<Held>();
    var byEnd = byEnd(own);
    while (due.size() < most && anyDue(byEnd, now)) {
      var lease = poll(byEnd);
      if (lease.deadline > now) {
        queue(lease, lease.deadline);
      } else {
        lease.expiring = true;
        due.add(lease);
      }
    }
    return due;
  }

  private Held poll(TreeSet<Held> queue) {
    var lease = queue.pollFirst();
    // A stale element of the queue would end a new lease with the same ID.
    assert held.get(lease.id) == lease : "lease " + lease.id + " is queued, but gone";
    return lease;
  }

  /**
   * Queues a lease again after an attempt to end it has failed.
   *
   * @param at when to try again
   */
  void again(Held lease, long at) {
    if (held.get(lease.id) == lease) {
      queue(lease, at);
    }
  }

  /** Takes leases whose remaining time is due for a checkpoint. */
  List<Held> takeNotes(long now, int most) {
    var notes = new ArrayList<Held>();
    while (notes.size() < most && !byNote.isEmpty() && byNote.first().noteAt <= now) {
      var lease = poll(byNote);
      lease.toNote = false;
      if (lease.expiring) {
        continue;
      }
      if (lease.resets > 0) {
        noteLater(lease, lease.ttl, now + SECOND);
      } else if (toNote(lease, now) >= lease.ttl) {
        noteLater(lease, lease.ttl, now + NOTE_MILLIS);
      } else {
        lease.noting = true;
        notes.add(lease);
      }
    }
    return notes;
  }

  /**
   * Returns the seconds to write into a checkpoint. They are rounded up, and never 0, because 0
   * means the whole time.
   */
  static long toNote(Held lease, long now) {
    return Math.max(1, (lease.deadline - now + SECOND - 1) / SECOND);
  }

  /**
   * Handles the result of a checkpoint from {@link #takeNotes}. A failed one may still be in the
   * log.
   */
  void noted(Held lease, boolean success, long now) {
    if (held.get(lease.id) == lease) {
      lease.noting = !success;
      long left = success ? toNote(lease, now) : lease.ttl;
      if (!lease.toNote) {
        noteLater(lease, left, now + (success ? NOTE_MILLIS : SECOND));
      }
    }
  }

  /**
   * Called when a checkpoint is proposed that gives the lease its whole time again. Until it ends,
   * there is no checkpoint with less.
   */
  void resetBegins(Held lease) {
    lease.resets++;
  }

  /**
   * Called with the result of such a checkpoint. If it succeeded, it came after all earlier ones.
   */
  void resetEnds(Held lease, boolean success) {
    lease.resets--;
    if (success) {
      lease.noting = false;
    }
  }
}
