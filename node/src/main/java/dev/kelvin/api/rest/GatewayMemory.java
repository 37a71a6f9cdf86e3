package dev.kelvin.api.rest;

import dev.kelvin.api.ResponseMemory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The memory that one call of the JSON gateway holds, out of a budget for all of them. Short calls
 * take nothing from the budget, so that they succeed while long ones use it up. Any thread.
 */
final class GatewayMemory {
  /** Bytes that every call can hold. */
  private static final int FREE = 16 << 10;

  private static final int WAIT_SECONDS = 10;

  private final ResponseMemory budget;
  private long held;

  /** Bytes out of the budget. Some of them may not be held yet. */
  private long taken;

  private long overdraft;
  private volatile boolean closed;

  GatewayMemory(ResponseMemory budget) {
    this.budget = budget;
  }

  /**
   * Lets the call exceed the budget by a quarter. This is for a response that cannot wait, because
   * those that can wait may take the whole budget.
   */
  synchronized void allowOverdraft() {
    overdraft = budget.most() / 4;
  }

  /** Takes memory for more bytes. Returns false if there is none, or if the call is over. */
  synchronized boolean take(long bytes) {
    long more = Math.max(0, held + bytes - FREE - taken);
    if (closed || !budget.takeAhead(more, overdraft)) {
      return false;
    }
    held += bytes;
    taken += more;
    return true;
  }

  /**
   * Gives back everything, and waits until the call can take a number of bytes. Calls wait in the
   * order of their arrival, and no longer than {@value #WAIT_SECONDS} s.
   *
   * @param request size of the request that waits meanwhile, in bytes
   * @param then called once, on any thread, with whether the call can take the bytes now; must not
   *     block
   */
  void await(long bytes, int request, Consumer<Boolean> then) {
    release();
    long needed = bytes - FREE;
    if (needed <= 0) {
      then.accept(true);
      return;
    }
    var turn = new CompletableFuture<Boolean>();
    turn.thenAccept(then);
    Runnable granted =
        () -> {
          reserve(needed);
          turn.complete(true);
        };
    BooleanSupplier gone = () -> closed || turn.isDone();
    if (needed <= budget.most() && budget.take(needed, request, gone, granted)) {
      turn.completeOnTimeout(false, WAIT_SECONDS, TimeUnit.SECONDS);
    } else {
      turn.complete(false);
    }
  }

  private void reserve(long bytes) {
    synchronized (this) {
      if (!closed) {
        taken += bytes;
        return;
      }
    }
    budget.giveBack(bytes);
  }

  /** Bytes for a long response: half of the budget. */
  long share() {
    return budget.most() / 2;
  }

  /** Whether the call has its {@link #share} already. */
  synchronized boolean hasShare() {
    return taken >= share();
  }

  /** Gives back what the call has waited for and does not need. */
  void trim() {
    long surplus;
    synchronized (this) {
      surplus = taken - Math.max(0, held - FREE);
      taken -= surplus;
    }
    budget.giveBack(surplus);
  }

  /** Gives back everything. */
  void release() {
    long bytes;
    synchronized (this) {
      bytes = taken;
      taken = 0;
      held = 0;
    }
    budget.giveBack(bytes);
  }

  /** Gives back everything when the call is over. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    release();
  }
}
