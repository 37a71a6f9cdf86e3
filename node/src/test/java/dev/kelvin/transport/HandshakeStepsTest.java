package dev.kelvin.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.local.LocalChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Handshakes whose threads are busy. */
class HandshakeStepsTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final EventLoop loop = new DefaultEventLoop();
  private final BlockingQueue<Runnable> waiting = new PriorityBlockingQueue<>();
  private final BlockingQueue<String> timedOut = new LinkedBlockingQueue<>();
  private final List<String> done = new ArrayList<>();

  private final class Client {
    private final Channel channel = new LocalChannel();
    private final String name;
    private final HandshakeSteps steps;

    /** Begins the handshake with its first step. */
    Client(String name, Duration patience) throws Exception {
      this.name = name;
      loop.register(channel).sync();
      steps =
          loop.submit(
                  () -> {
                    var begun =
                        new HandshakeSteps(
                            waiting::add, channel, patience, () -> timedOut.add(name));
                    begun.execute(() -> done.add(name));
                    return begun;
                  })
              .get();
    }

    void step() throws Exception {
      loop.submit(() -> steps.execute(() -> done.add(name))).sync();
    }
  }

  @AfterEach
  void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void olderHandshakesGoFirstAndClientsThatHaveGoneCostNothing() throws Exception {
    var admitted = new Client("admitted", LONG);
    var old = new Client("old", LONG);
    waiting.remove().run();
    waiting.remove().run();
    done.clear();
    loop.submit(admitted.steps::end).sync();
    new Client("gone", LONG).channel.close().sync();
    new Client("new", LONG);
    admitted.step();
    old.step();
    while (!waiting.isEmpty()) {
      waiting.remove().run();
    }
    assertEquals(List.of("old", "new", "admitted"), done);
  }

  @Test
  void onlyTheTimeOfTheClientCounts() throws Exception {
    var patience = Duration.ofMillis(1500);
    long begin = System.nanoTime();
    new Client("slow", patience);
    var busy = Duration.ofMillis(1700);
    assertNull(timedOut.poll(busy.toMillis(), TimeUnit.MILLISECONDS));
    waiting.remove().run();
    assertEquals("slow", timedOut.poll(10, TimeUnit.SECONDS));
    assertTrue(System.nanoTime() - begin > patience.plus(busy).toNanos());
  }
}
