package dev.kelvin.api.etcd;

import dev.kelvin.api.StreamedResponse;
import dev.kelvin.transport.GrpcFraming;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Sends a long response as fast as the client reads it. The next piece is read while the one before
 * it is sent, and only these two are in memory. Confined to the event loop of the connection.
 */
final class StreamedResponseSender {
  private final DirectResponses out;
  private final Http2Stream stream;
  private final EventExecutor loop;
  private final StreamedResponse answer;
  private final Consumer<Status.Code> whenOver;
  private StalledClientTimeout patience;
  private int unsent;
  private boolean reading;

  /** Whether all pieces were passed to the connection. */
  private boolean whole;

  private boolean over;

  /**
   * @param whenOver called once, with the status of the call
   */
  StreamedResponseSender(
      DirectResponses out,
      Http2Stream stream,
      EventExecutor loop,
      StreamedResponse answer,
      Consumer<Status.Code> whenOver) {
    this.out = out;
    this.stream = stream;
    this.loop = loop;
    this.answer = answer;
    this.whenOver = whenOver;
  }

  /**
   * @param frame fields of the response that are in no piece
   * @param length length of the whole response
   */
  void begin(byte[] frame, int length) {
    patience =
        new StalledClientTimeout(
            out,
            stream,
            loop,
            answer.patience(),
            () -> unsent > 0,
            () -> breakOff(Http2Error.ENHANCE_YOUR_CALM, Status.Code.RESOURCE_EXHAUSTED));
    out.begin(stream);
    send(
        ByteBuffer.allocate(GrpcFraming.PREFIX_BYTES + frame.length)
            .put((byte) 0)
            .putInt(length)
            .put(frame)
            .array());
    read();
  }

  private void read() {
    reading = true;
    answer.next(this::piece, () -> breakOff(Http2Error.REFUSED_STREAM, Status.Code.UNAVAILABLE));
  }

  private void piece(byte[] piece) {
    reading = false;
    if (over) {
      return;
    }
    if (piece == null) {
      whole = true;
      out.end(stream).addListener(_ -> closed());
      return;
    }
    send(piece);
    readOn();
  }

  private void readOn() {
    if (!over && !whole && !reading && unsent <= StreamedResponse.PIECE) {
      read();
    }
  }

  private void send(byte[] bytes) {
    unsent += bytes.length;
    out.data(stream, Unpooled.wrappedBuffer(bytes))
        .addListener(
            sent -> {
              unsent -= bytes.length;
              if (sent.isSuccess()) {
                readOn();
              }
            });
  }

  private void breakOff(Http2Error error, Status.Code code) {
    if (!over) {
      end(code);
      out.reset(stream, error);
    }
  }

  /** Called when the stream was closed, by the client or by this node. */
  void closed() {
    end(whole ? Status.Code.OK : Status.Code.CANCELLED);
  }

  private void end(Status.Code code) {
    if (!over) {
      over = true;
      patience.end();
      answer.close();
      whenOver.accept(code);
    }
  }
}
