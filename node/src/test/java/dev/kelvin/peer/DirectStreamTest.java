package dev.kelvin.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.peer.Outgoing;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Netty's receiver does not notice a sender that exceeds a window. A proxy in between may. */
class DirectStreamTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void messagesBeyondTheSmallerWindowAreLeftToGrpcJava(boolean ofStream) throws Http2Exception {
    var channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    var connection = new DefaultHttp2Connection(false);
    var flow = new DefaultHttp2RemoteFlowController(connection);
    connection.remote().flowController(flow);
    var stream = connection.local().createStream(3, false).headersSent(false);
    // The other window keeps its 65,535 bytes.
    flow.incrementWindowSize(ofStream ? connection.connectionStream() : stream, 1 << 20);

    var direct = new DirectStream(channel.pipeline().firstContext(), connection, stream);
    var message = Outgoing.newBuilder().setFrame(ByteString.copyFrom(new byte[10_000])).build();
    var left = new ArrayList<Outgoing>();
    for (int i = 0; i < 10; i++) {
      direct.send(message, left::add);
      channel.runPendingTasks();
    }
    assertEquals(6, channel.outboundMessages().size());
    assertEquals(4, left.size());
    channel.finishAndReleaseAll();
  }
}
