package dev.kelvin.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.kelvin.transport.GrpcFraming;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends and receives the short messages of a gRPC stream without grpc-java, one in each DATA frame.
 * A Raft round has six of them, and grpc-java takes more CPU for a message than the Raft core. The
 * bytes are those that grpc-java would send, so the other side may use either. grpc-java still
 * handles long messages, those that must wait, and the end of the stream.
 *
 * <p>Confined to the event loop of the connection.
 */
final class DirectStream {
  /** Every HTTP/2 endpoint accepts a DATA frame with such a message. */
  private static final int MAX_MESSAGE_BYTES =
      Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE - GrpcFraming.PREFIX_BYTES;

  private final ChannelHandlerContext context;
  private final Http2Connection connection;
  private final Http2Stream stream;
  private final MessageBounds bounds = new MessageBounds();

  /** Returns whether it has taken a message. */
  private Predicate<byte[]> receiver = _ -> false;

  /** The number of messages that are in the queue of grpc-java. No other may overtake them. */
  private int queued;

  DirectStream(ChannelHandlerContext context, Http2Connection connection, Http2Stream stream) {
    this.context = context;
    this.connection = connection;
    this.stream = stream;
  }

  Channel channel() {
    return context.channel();
  }

  /** From now on, short messages go to {@code direct}. The others still go to the call. */
  <M> void receive(Parser<M> parser, Consumer<M> direct) {
    receiver =
        message -> {
          try {
            direct.accept(parser.parseFrom(message));
            return true;
          } catch (InvalidProtocolBufferException e) {
            // grpc-java meets the same failure, and ends the call.
            return false;
          }
        };
  }

  /** Returns whether the content of a DATA frame was taken. Otherwise grpc-java must get it. */
  boolean take(ByteBuf data) {
    var message = bounds.onlyMessage(data);
    if (message != null && receiver.test(message)) {
      return true;
    }
    bounds.pass(data);
    return false;
  }

  /**
   * @param call sends the message with grpc-java
   */
  <M extends MessageLite> void send(M message, Consumer<M> call) {
    int size = message.getSerializedSize();
    if (size <= MAX_MESSAGE_BYTES && reserve(GrpcFraming.PREFIX_BYTES + size)) {
      write(message.toByteArray());
    } else {
      call.accept(message);
      queued++;
      // grpc-java passes its queue to flow control in a task. It adds that task before the current
      // one ends.
      var loop = context.executor();
      loop.execute(() -> loop.execute(() -> queued--));
    }
  }

  /** Takes bytes from the windows of flow control, if they can be sent at once. */
  private boolean reserve(int bytes) {
    var flow = connection.remote().flowController();
    var all = connection.connectionStream();
    if (queued > 0
        || !stream.isHeadersSent()
        || !stream.state().localSideOpen()
        || stream.isResetSent()
        || !context.channel().isWritable()
        || flow.hasFlowControlled(stream)
        || Math.min(flow.windowSize(stream), flow.windowSize(all)) < bytes) {
      return false;
    }
    try {
      flow.incrementWindowSize(stream, -bytes);
      flow.incrementWindowSize(all, -bytes);
      return true;
    } catch (Http2Exception e) {
      throw new IllegalStateException("only a window that grows can overflow", e);
    }
  }

  private void write(byte[] message) {
    int length = GrpcFraming.PREFIX_BYTES + message.length;
    var frame = context.alloc().directBuffer(Http2CodecUtil.FRAME_HEADER_LENGTH + length);
    // The header of the frame, without flags, and the prefix of an uncompressed message.
    frame.writeMedium(length).writeByte(Http2FrameTypes.DATA).writeByte(0).writeInt(stream.id());
    frame.writeByte(0).writeInt(message.length).writeBytes(message);
    // A failure goes to the pipeline, where grpc-java closes the connection.
    context.writeAndFlush(frame, context.voidPromise());
  }
}
