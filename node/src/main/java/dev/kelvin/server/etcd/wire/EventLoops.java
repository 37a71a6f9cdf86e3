package dev.kelvin.server.etcd.wire;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.concurrent.Executor;

/**
 * The event loops of the client port. A call is handled on the event loop of its connection, and
 * must be answered there. So a batch of responses takes one task and one flush.
 */
public final class EventLoops {
  private final EventExecutor[] loops;

  public EventLoops(EventLoopGroup group) {
    var all = new ArrayList<EventExecutor>();
    group.forEach(all::add);
    loops = all.toArray(EventExecutor[]::new);
  }

  /**
   * Returns the event loop of the calling thread.
   *
   * @throws IllegalStateException on any other thread
   */
  public Executor current() {
    for (var loop : loops) {
      if (loop.inEventLoop()) {
        return loop;
      }
    }
    throw new IllegalStateException("not on an event loop: " + Thread.currentThread());
  }
}
