package dev.kelvin.server.cache;

import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Detects clients that send or read too slowly. Within a time limit, a frame must be complete, and
 * a client must read some of the answers that wait for it. Idle connections have no limit. There is
 * one timer, which runs only if there is something to check. Called on the event loop of the
 * connection.
 */
final class ConnectionTimeouts {
  private final long nanos;
  private ChannelHandlerContext context;
  private Runnable over;
  private Future<?> timer;

  /** Number of the incomplete frame; -1 for none. */
  private long frame = -1;

  private long frameSince;

  /**
   * Whether the client does not read its answers. At {@link #stuckSince}, it had to read {@link
   * #left} more bytes before the channel became writable again.
   */
  private boolean stuck;

  private long left;
  private long stuckSince;

  private boolean closing;
  private long closingSince;

  ConnectionTimeouts(long nanos) {
    this.nanos = nanos;
  }

  /**
   * @param over called when a time limit is exceeded
   */
  void watch(ChannelHandlerContext ctx, Runnable over) {
    context = ctx;
    this.over = over;
  }

  /**
   * @param number number of the frame that has arrived in part; -1 for none
   */
  void frame(long number) {
    if (number != frame) {
      frame = number;
      if (number >= 0) {
        frameSince = System.nanoTime();
        arm();
      }
    }
  }

  void writable(boolean writable) {
    if (stuck == writable) {
      stuck = !writable;
      stuckSince = System.nanoTime();
      closingSince = stuckSince;
      left = context.channel().bytesBeforeWritable();
      arm();
    }
  }

  /** Must be called after answers were written, so that they do not hide what the client reads. */
  void written() {
    left = context.channel().bytesBeforeWritable();
  }

  /** Starts the time limit for the last answer. */
  void closing() {
    closing = true;
    closingSince = System.nanoTime();
    arm();
  }

  void stop() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  private void arm() {
    if (timer == null && watching()) {
      timer = context.executor().schedule(this::look, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private boolean watching() {
    return frame >= 0 || stuck || closing;
  }

  private void look() {
    timer = null;
    long now = System.nanoTime();
    if (stuck && context.channel().bytesBeforeWritable() < left) {
      left = context.channel().bytesBeforeWritable();
      stuckSince = now;
      closingSince = now;
    }
    long waited =
        Math.max(
            frame >= 0 ? now - frameSince : 0,
            Math.max(stuck ? now - stuckSince : 0, closing ? now - closingSince : 0));
    if (waited >= nanos) {
      over.run();
    } else if (watching()) {
      timer = context.executor().schedule(this::look, nanos - waited, TimeUnit.NANOSECONDS);
    }
  }
}
