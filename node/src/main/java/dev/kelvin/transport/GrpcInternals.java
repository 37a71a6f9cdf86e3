package dev.kelvin.transport;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The only class that uses the internal API of grpc-java, which any new version may change. */
@NullMarked
public final class GrpcInternals {
  private static final ProtocolNegotiator PLAINTEXT = InternalProtocolNegotiators.serverPlaintext();

  private GrpcInternals() {}

  /** Returns grpc-java's setup without TLS, with a change to each HTTP/2 handler. */
  public static Negotiator plaintext(Consumer<Http2ConnectionHandler> change) {
    return new Negotiator(
        connection -> {
          change.accept(connection);
          return PLAINTEXT.newHandler(connection);
        });
  }

  /** Returns the trailers with which grpc-java would end a call. */
  public static Http2Headers trailers(Status status) {
    var metadata = new Metadata();
    metadata.put(InternalStatus.CODE_KEY, status);
    if (status.getDescription() != null) {
      metadata.put(InternalStatus.MESSAGE_KEY, status.getDescription());
    }
    var trailers = new DefaultHttp2Headers();
    var words = InternalMetadata.serialize(metadata);
    for (int i = 0; i < words.length; i += 2) {
      trailers.add(new AsciiString(words[i], false), new AsciiString(words[i + 1], false));
    }
    return trailers;
  }

  /** A step in the setup of a connection. */
  public interface Step {
    /**
     * Returns the handler of this step. It gets one user event, which starts the setup.
     *
     * @param next must be added to the pipeline and get that event, for the setup to go on
     * @param release takes the connection away from the gRPC server instead
     */
    ChannelHandler handler(ChannelHandler next, Runnable release);
  }

  /** Sets up the connections of a server. */
  public static final class Negotiator {
    private final Function<GrpcHttp2ConnectionHandler, ChannelHandler> firstHandler;

    private Negotiator(Function<GrpcHttp2ConnectionHandler, ChannelHandler> firstHandler) {
      this.firstHandler = firstHandler;
    }

    /** Returns a negotiator that takes a step before those of this one. */
    public Negotiator after(Step step) {
      return new Negotiator(
          connection -> step.handler(firstHandler.apply(connection), connection::notifyUnused));
    }

    /** Makes a server use this negotiator, and returns its builder. */
    public NettyServerBuilder installIn(NettyServerBuilder server) {
      return server.protocolNegotiator(
          new ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
              return PLAINTEXT.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
              return firstHandler.apply(connection);
            }

            @Override
            public void close() {}
          });
    }
  }
}
