package dev.kelvin.api;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/**
 * A memory budget for responses that clients have not received yet, shared by all clients. Requests
 * that find too little left wait in the order of their arrival, without a thread. Any thread.
 */
public final class ResponseMemory {
  /** The most memory that waiting requests may take, in bytes. */
  private static final long MAX_WAITING = 8 << 20;

  /** Approximate size of a request's objects, without the bytes of the request. */
  private static final int OVERHEAD = 512;

  private static final Logger LOG = Logger.getLogger(ResponseMemory.class);

  private record Waiting(long bytes, int request, BooleanSupplier gone, Runnable then) {}

  private final long most;
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
  private long taken;
  private long waiting;

  /**
   * Whether a thread serves the waiting requests now. It also distributes what other threads give
   * back meanwhile.
   */
  private boolean serving;

  /**
   * @param most bytes
   */
  public ResponseMemory(long most) {
    this.most = most;
  }

  /** The most bytes that one response can take. */
  public long most() {
    return most;
  }

  /**
   * Takes bytes from the budget, if there are enough left and no request waits. The caller has to
   * give them back.
   */
  synchronized boolean tryTake(long bytes) {
    return queue.isEmpty() && takeAhead(bytes, 0);
  }

  synchronized boolean anyWaits() {
    return !queue.isEmpty();
  }

  /**
   * As {@link #tryTake}, but ahead of the requests that wait.
   *
   * @param overdraft bytes by which the budget may be exceeded
   */
  public synchronized boolean takeAhead(long bytes, long overdraft) {
    boolean free = bytes == 0 || taken + bytes <= most + overdraft;
    taken += free ? bytes : 0;
    return free;
  }

  /**
   * Takes bytes from the budget as soon as there are enough left. The caller has to give them back.
   *
   * @param bytes at most {@link #most}
   * @param request size of the request that waits meanwhile, in bytes
   * @param gone whether the client has canceled the request, which is then dropped
   * @param then called once, on any thread, when the bytes were taken; must not block
   * @return false if too many requests wait already
   */
  public boolean take(long bytes, int request, BooleanSupplier gone, Runnable then) {
    boolean free;
    synchronized (this) {
      free = tryTake(bytes);
      if (!free) {
        var next = new Waiting(bytes, request + OVERHEAD, gone, then);
        if (waiting + next.request > MAX_WAITING) {
          forgetGone();
        }
        if (waiting + next.request > MAX_WAITING) {
          return false;
        }
        queue.add(next);
        waiting += next.request;
      }
    }
    if (free) {
      then.run();
    } else {
      // The request that holds up the others may have been canceled.
      giveBack(0);
    }
    return true;
  }

  /** Removes canceled requests, so that clients that come and go do not keep others out. */
  private void forgetGone() {
    queue.removeIf(next -> next.gone.getAsBoolean());
    waiting = queue.stream().mapToLong(Waiting::request).sum();
  }

  public void giveBack(long bytes) {
    synchronized (this) {
      taken -= bytes;
      if (serving) {
        return;
      }
      serving = true;
    }
    for (var next = due(); next != null; next = due()) {
      try {
        next.then.run();
      } catch (RuntimeException | Error e) {
        // Only this request gets no answer. The loop goes on with the others.
        LOG.error("An answer could not be begun", e);
        giveBack(next.bytes);
      }
    }
  }

  /** Returns the next waiting request, if there are enough bytes left for it. */
  private synchronized Waiting due() {
    for (var next = queue.peek(); next != null; next = queue.peek()) {
      boolean gone = next.gone.getAsBoolean();
      if (!gone && taken + next.bytes > most) {
        break;
      }
      queue.remove();
      waiting -= next.request;
      if (!gone) {
        taken += next.bytes;
        return next;
      }
    }
    serving = false;
    return null;
  }

  /** Returns how many bytes are taken. */
  public synchronized long taken() {
    return taken;
  }
}
