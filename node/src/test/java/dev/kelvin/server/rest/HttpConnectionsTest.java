package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.transport.PortTls;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class HttpConnectionsTest {
  @Test
  void aConnectionWithoutHttpStaysAsItIs() {
    var other = new EmbeddedChannel(new HttpConnections.Entry(() -> PortTls.NONE));
    other.writeInbound("bytes");
    assertEquals("bytes", other.readInbound());
  }
}
