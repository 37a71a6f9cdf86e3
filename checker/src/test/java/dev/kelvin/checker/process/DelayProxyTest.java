package dev.kelvin.checker.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DelayProxyTest {
  @Test
  void bytesAndTheirEndArriveLateAndInOrder() throws Exception {
    var host = InetAddress.getLoopbackAddress();
    var roundTrip = Duration.ofMillis(100);
    var answer = new byte[1 << 20];
    new Random(1).nextBytes(answer);
    int port = FreePorts.take();
    try (var server = new ServerSocket(0, 1, host);
        var _ =
            new DelayProxy(new InetSocketAddress(host, server.getLocalPort()), port, roundTrip);
        var client = new Socket(host, port)) {
      client.setSoTimeout(30_000);
      long begin = System.nanoTime();
      client.getOutputStream().write(7);
      try (var accepted = server.accept()) {
        assertEquals(7, accepted.getInputStream().read());
        accepted.getOutputStream().write(answer);
      }
      assertArrayEquals(answer, client.getInputStream().readAllBytes());
      assertTrue(System.nanoTime() - begin >= roundTrip.toNanos());
    }
  }
}
