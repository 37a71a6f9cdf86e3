package dev.kelvin.server.etcd.wire;

import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Ends a call if its client receives nothing of the response for a time. Confined to the event loop
 * of the connection.
 */
public final class StalledClientTimeout {
  private static final long NOTHING = Long.MIN_VALUE;

  private final DirectResponses out;
  private final Http2Stream stream;
  private final BooleanSupplier answering;
  private final Runnable breakOff;
  private final ScheduledFuture<?> looks;
  private long sentBefore = NOTHING;

  /**
   * @param answering whether there is something to receive
   */
  StalledClientTimeout(
      DirectResponses out,
      Http2Stream stream,
      EventExecutor loop,
      Duration patience,
      BooleanSupplier answering,
      Runnable breakOff) {
    this.out = out;
    this.stream = stream;
    this.answering = answering;
    this.breakOff = breakOff;
    long millis = patience.toMillis();
    looks = loop.scheduleWithFixedDelay(this::look, millis, millis, TimeUnit.MILLISECONDS);
  }

  private void look() {
    long sent = answering.getAsBoolean() ? out.sent(stream) : NOTHING;
    if (sent != NOTHING && sent == sentBefore) {
      breakOff.run();
    }
    sentBefore = sent;
  }

  public void end() {
    looks.cancel(false);
  }
}
