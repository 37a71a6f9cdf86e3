package dev.kelvin.server.etcd.wire;

import com.google.protobuf.Message;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.store.model.Gap;
import dev.kelvin.transport.GrpcFraming;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Sends a long response as fast as the client reads it. The next piece is read while the one before
 * it is sent, and only these two are in memory. Confined to the event loop of the connection.
 */
final class StreamedResponseSender {
  /** The call whose response is sent. */
  interface Owner {
    /** Called when all of the response was sent. */
    void finished();

    /** Ends the call before the last piece. */
    void breakOff(Http2Error error, Status.Code code);
  }

  private final DirectResponses out;
  private final Http2Stream stream;
  private final StreamedResponse answer;
  private final Owner owner;

  private final OutlineEncoding encoding;
  private final StalledClientTimeout patience;
  private int unsent;
  private boolean reading;

  /** Whether all pieces were passed to the connection. */
  private boolean whole;

  private boolean over;

  StreamedResponseSender(
      DirectResponses out,
      Http2Stream stream,
      StreamedResponse answer,
      ResponseEncoder encoder,
      Owner owner) {
    this.out = out;
    this.stream = stream;
    this.answer = answer;
    this.owner = owner;
    encoding = new OutlineEncoding(outline(answer, encoder));
    patience =
        new StalledClientTimeout(
            out,
            stream,
            out.channel().eventLoop(),
            answer.patience(),
            () -> unsent > 0,
            () -> breakOff(Http2Error.ENHANCE_YOUR_CALM, Status.Code.RESOURCE_EXHAUSTED));
  }

  static Message outline(StreamedResponse answer, ResponseEncoder encoder) {
    var outline = answer.frame().toBuilder();
    if (outline instanceof RangeResponse.Builder range) {
      range.addKvs(Gap.of(answer.bytes()));
    }
    var header = outline.getDescriptorForType().findFieldByName("header");
    long revision = ((ResponseHeader) outline.getField(header)).getRevision();
    return outline.setField(header, encoder.header(revision)).build();
  }

  /** The length of the whole message. */
  int length() {
    return encoding.length();
  }

  void begin() {
    out.begin(stream);
    var head = encoding.nextFixed();
    send(
        buffer(GrpcFraming.PREFIX_BYTES + head.length)
            .writeByte(0)
            .writeInt(length())
            .writeBytes(head));
    read();
  }

  private void read() {
    reading = true;
    answer.next(this::piece, this::fail);
  }

  private void piece(RangeResponse piece) {
    reading = false;
    if (over) {
      return;
    }
    try {
      var keys = encoding.fill(piece);
      var fixed = encoding.nextFixed();
      whole = encoding.isComplete();
      send(keys.appendTo(buffer(keys.size() + fixed.length)).writeBytes(fixed));
    } catch (OutOfMemoryError e) {
      fail();
      throw e;
    }
    readOn();
  }

  /** grpc-go repeats a call whose stream is refused, which must not happen to a write. */
  private void fail() {
    if (answer.frame() instanceof RangeResponse) {
      breakOff(Http2Error.REFUSED_STREAM, Status.Code.UNAVAILABLE);
    } else {
      breakOff(Http2Error.INTERNAL_ERROR, Status.Code.INTERNAL);
    }
  }

  private ByteBuf buffer(int bytes) {
    return out.channel().alloc().buffer(bytes);
  }

  private void readOn() {
    if (!over && !whole && !reading && unsent <= StreamedResponse.PIECE) {
      read();
    }
  }

  private void send(ByteBuf data) {
    int bytes = data.readableBytes();
    unsent += bytes;
    out.data(stream, data)
        .addListener(
            sent -> {
              unsent -= bytes;
              if (sent.isSuccess() && whole && unsent == 0 && !over) {
                out.end(stream);
                owner.finished();
              } else if (sent.isSuccess()) {
                readOn();
              }
            });
  }

  private void breakOff(Http2Error error, Status.Code code) {
    if (!over) {
      close();
      owner.breakOff(error, code);
    }
  }

  /** Called when the stream was closed, by the client or by this node. */
  void close() {
    over = true;
    patience.end();
    answer.close();
  }
}
