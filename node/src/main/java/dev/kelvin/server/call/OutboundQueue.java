package dev.kelvin.server.call;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * The messages that the client of a stream has not read yet. Any thread adds messages. One task at
 * a time sends them, on the stream's event loop, and only while the client reads. All state is
 * guarded by the lock of this object.
 *
 * @param <M> the messages
 */
public abstract class OutboundQueue<M> {
  /** From this size on, {@link #offer} refuses messages. */
  private static final int MAX_BYTES = 1 << 20;

  private final Executor executor;
  private final ArrayDeque<M> messages = new ArrayDeque<>();
  private long bytes;

  /** Size of the messages that were sent, until they are {@link #written}. */
  private long unreadBytes;

  private long addedBytes;

  /** Number of messages sent: in total, and at the last call of {@link #stuck}. */
  private long sent;

  private long sentBefore;
  private boolean refused;
  private boolean sending;

  /** Ends the stream after the last message; null while the queue takes messages. */
  private Runnable end;

  private boolean ended;

  /**
   * @param executor event loop of the stream
   */
  protected OutboundQueue(Executor executor) {
    this.executor = executor;
  }

  /** Returns the bytes of memory that a message takes. */
  protected abstract long size(M message);

  /** Whether the client is ready for a message. Called with the lock held. */
  protected abstract boolean writable();

  /** Whether the messages that were sent have left the node. Called with the lock held. */
  protected abstract boolean written();

  /** Sends a message. Like the methods below, it is called on the event loop. */
  protected abstract void send(M message);

  /** Called when the queue can take messages again after {@link #offer} refused one. */
  protected abstract void room();

  /** Called when everything that the client is ready for was sent. */
  protected abstract void drained();

  /** Adds a message unless the queue is full or the stream is about to end. */
  public final synchronized boolean offer(M message) {
    if (end != null || bytes >= MAX_BYTES) {
      refused = true;
      return false;
    }
    add(message);
    return true;
  }

  /**
   * Adds a message unless the stream is about to end. The caller must limit such messages itself.
   */
  public final synchronized void add(M message) {
    if (end == null) {
      messages.add(message);
      long size = size(message);
      bytes += size;
      addedBytes += size;
      flush();
    }
  }

  /** Returns the size of all messages since the stream began. */
  public final synchronized long added() {
    return addedBytes;
  }

  /** Returns how many bytes the client has not read yet. */
  public final synchronized long held() {
    return bytes + unreadBytes;
  }

  /**
   * Whether no message was sent since the last call although the client has not read all. The
   * client may still be reading a long message.
   */
  public final synchronized boolean stuck() {
    boolean stuck = held() > 0 && sent == sentBefore;
    sentBefore = sent;
    return stuck;
  }

  /** Ends the stream after all messages were sent. Only the first call counts. */
  protected final synchronized void end(Runnable action) {
    if (end == null) {
      end = action;
      flush();
    }
  }

  /** Ends the stream now, without the waiting messages. */
  protected final synchronized void cutOff(Runnable action) {
    if (!messages.isEmpty()) {
      messages.clear();
      bytes = 0;
      // An end that was set before would tell the client that these messages were sent.
      end = null;
    }
    end(action);
  }

  /**
   * Sends what the client is ready for. Must be called when the client may have begun to read
   * again.
   */
  public final synchronized void flush() {
    if (!sending) {
      sending = true;
      executor.execute(this::drain);
    }
  }

  private void drain() {
    while (true) {
      M message;
      Runnable last;
      boolean room;
      synchronized (this) {
        message = !ended && writable() ? messages.poll() : null;
        unreadBytes = written() ? 0 : unreadBytes;
        if (message != null) {
          long size = size(message);
          unreadBytes += size;
          bytes -= size;
          sent++;
        }
        last = !ended && messages.isEmpty() && message == null ? end : null;
        ended |= last != null;
        room = refused && bytes < MAX_BYTES / 2;
        refused &= !room;
        sending = message != null;
      }
      if (message != null) {
        send(message);
      }
      if (room) {
        room();
      }
      if (last != null) {
        last.run();
      }
      if (message == null) {
        drained();
        return;
      }
    }
  }
}
