package dev.kelvin.memory;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Bytes of a pool that one owner holds. A closed reservation stays empty, so a late callback cannot
 * lose memory. Thread-safe.
 */
public final class Reservation implements AutoCloseable {
  private final MemoryPool pool;

  /** Up to this size, the reservation can use the reserve of its pool. */
  private final long urgentBytes;

  private volatile long heldBytes;

  /** The part of {@link #heldBytes} that comes from the reserve. */
  private long reserveBytes;

  private volatile boolean closed;

  Reservation(MemoryPool pool, long urgentBytes) {
    this.pool = pool;
    this.urgentBytes = urgentBytes;
  }

  public MemoryPool pool() {
    return pool;
  }

  public long bytes() {
    return heldBytes;
  }

  /** Adds bytes if the pool has them, and nobody waits for them. */
  public synchronized boolean tryGrow(long bytes) {
    if (closed) {
      return false;
    }
    if (bytes > 0 && (pool.hasWaiters() || !pool.tryTake(bytes))) {
      if (heldBytes + bytes > urgentBytes || !pool.tryTakeReserve(bytes)) {
        return false;
      }
      reserveBytes += bytes;
    }
    heldBytes += bytes;
    return true;
  }

  /** As {@link #tryGrow}, for an owner that otherwise refuses its client. */
  public boolean admit(long bytes) {
    boolean grown = tryGrow(bytes);
    if (!grown && !closed) {
      pool.refused();
    }
    return grown;
  }

  /** Counts memory that is in use already, even if the pool is full. A negative number frees it. */
  public void add(long bytes) {
    change(bytes);
    pool.serve();
  }

  public void shrink(long bytes) {
    add(-bytes);
  }

  /** As {@link #add}, with the new size. */
  public void resize(long bytes) {
    synchronized (this) {
      change(bytes - heldBytes);
    }
    pool.serve();
  }

  private synchronized void change(long bytes) {
    if (closed || bytes == 0) {
      return;
    }
    if (bytes > 0) {
      pool.take(bytes);
    } else if (-bytes > heldBytes) {
      throw new IllegalStateException("more was given back than taken");
    } else {
      long ofReserve = Math.min(reserveBytes, -bytes);
      reserveBytes -= ofReserve;
      pool.giveBack(-bytes - ofReserve, ofReserve);
    }
    heldBytes += bytes;
  }

  /**
   * Gives everything back, and then waits in order for a number of bytes, without a thread. A
   * number beyond the limit waits until it has the pool almost for itself.
   *
   * @param requestBytes size of the request that waits
   * @param gone whether the client has canceled the request; asked on any thread
   * @param then told once, on any thread, whether the reservation has the bytes; must not block
   * @return ends the wait at once
   */
  public Runnable await(
      long bytes, int requestBytes, BooleanSupplier gone, Consumer<Boolean> then) {
    resize(0);
    if (tryGrow(bytes)) {
      then.accept(true);
      return () -> {};
    }
    return pool.queue.add(this, bytes, requestBytes, () -> closed || gone.getAsBoolean(), then);
  }

  boolean fitsReserve(long bytes) {
    return bytes <= Math.min(urgentBytes, pool.reserveBytes());
  }

  /** Takes over bytes that were taken from the pool, unless it is closed. */
  synchronized boolean accept(long bytes, long ofReserve) {
    if (!closed) {
      heldBytes += bytes + ofReserve;
      reserveBytes += ofReserve;
    }
    return !closed;
  }

  @Override
  public void close() {
    synchronized (this) {
      change(-heldBytes);
      closed = true;
    }
    pool.serve();
  }
}
