package dev.kelvin.transport;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.util.AsciiString;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Changes how grpc-java sets up the connections of a server.
 *
 * @param grpc the negotiator that this one wraps
 * @param firstHandler makes the first handler of a connection, which leads to that of {@code grpc}
 */
public record GrpcSetup(
    ProtocolNegotiator grpc, Function<GrpcHttp2ConnectionHandler, ChannelHandler> firstHandler)
    implements ProtocolNegotiator {
  /** Returns grpc-java's setup without TLS, with a change to each HTTP/2 handler. */
  public static GrpcSetup plaintext(Consumer<GrpcHttp2ConnectionHandler> change) {
    var plain = InternalProtocolNegotiators.serverPlaintext();
    return new GrpcSetup(
        plain,
        handler -> {
          change.accept(handler);
          return plain.newHandler(handler);
        });
  }

  @Override
  public AsciiString scheme() {
    return grpc.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
    return firstHandler.apply(handler);
  }

  @Override
  public void close() {
    grpc.close();
  }
}
