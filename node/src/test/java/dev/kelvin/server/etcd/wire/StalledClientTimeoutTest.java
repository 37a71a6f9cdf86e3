package dev.kelvin.server.etcd.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.v3electionpb.LeaderResponse;
import dev.kelvin.server.etcd.stream.ObserveCall;
import dev.kelvin.server.etcd.stream.SendQueue;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An answer larger than any window. Time passes only where a test lets it pass. */
class StalledClientTimeoutTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** More than the window that a stream begins with. */
  private static final int LONG_BYTES = 100_000;

  private final Http2ConnectionHandler handler =
      new Http2ConnectionHandlerBuilder()
          .server(true)
          .frameListener(new Http2FrameAdapter())
          .build();
  private final EmbeddedChannel channel = new EmbeddedChannel(handler);
  private final DirectResponses out = new DirectResponses(handler);
  private Http2Stream stream;
  private StalledClientTimeout timeout;
  private boolean answered;
  private boolean brokenOff;

  @BeforeEach
  void begin() throws Http2Exception {
    channel.freezeTime();
    stream = handler.connection().remote().createStream(1, false);
    timeout =
        new StalledClientTimeout(
            out, stream, channel.eventLoop(), PATIENCE, () -> answered, () -> brokenOff = true);
  }

  @AfterEach
  void close() {
    // A flush that is due must not run while the stream closes, as it never does on an event loop.
    channel.runPendingTasks();
    stream.close();
    channel.finishAndReleaseAll();
  }

  private void answer() {
    out.send(stream, Encodable.of(BytesValue.of(ByteString.copyFrom(new byte[1_000_000]))));
    channel.runPendingTasks();
    answered = true;
  }

  /** The client allows so many bytes more, and gets them. */
  private void read(int bytes) throws Http2Exception {
    var flow = handler.encoder().flowController();
    out.granted(stream, bytes);
    flow.incrementWindowSize(handler.connection().connectionStream(), bytes);
    flow.incrementWindowSize(stream, bytes);
    flow.writePendingBytes();
  }

  private void letPatiencePass() {
    channel.advanceTimeBy(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
  }

  @Test
  void aClientThatReadsSlowlyKeepsItsCallUntilItStops() throws Exception {
    answer();
    for (int i = 0; i < 10; i++) {
      read(1);
      letPatiencePass();
      assertFalse(brokenOff, "after " + i + " bytes");
    }
    letPatiencePass();
    assertTrue(brokenOff);
  }

  @Test
  void theTimeBeforeTheAnswerDoesNotCount() {
    for (int i = 0; i < 10; i++) {
      letPatiencePass();
    }
    answer();
    letPatiencePass();
    assertFalse(brokenOff);
    letPatiencePass();
    assertTrue(brokenOff);
  }

  @Test
  void aCallThatHasEndedIsNotBrokenOff() {
    answer();
    letPatiencePass();
    timeout.end();
    letPatiencePass();
    assertFalse(brokenOff);
  }

  @Test
  void aConnectionThatTakesAResetStaysOpen() {
    answer();
    out.reset(stream, Http2Error.ENHANCE_YOUR_CALM);
    channel.runPendingTasks();
    letPatiencePass();
    assertEquals(Http2Stream.State.CLOSED, stream.state());
    assertTrue(channel.isOpen());
  }

  @Test
  void aConnectionThatDoesNotEvenTakeAResetIsClosed() {
    var fullSocket =
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void flush(ChannelHandlerContext context) {
            // Nothing leaves.
          }
        };
    channel.pipeline().addFirst(fullSocket);
    answer();
    out.reset(stream, Http2Error.ENHANCE_YOUR_CALM);
    channel.runPendingTasks();
    assertEquals(Http2Stream.State.OPEN, stream.state());
    letPatiencePass();
    assertFalse(channel.isOpen());
    assertEquals(Http2Stream.State.CLOSED, stream.state());
  }

  /** Starts a call of grpc-java on the stream. */
  private <T> T grpc(Supplier<T> call) {
    var listener =
        new Http2FrameAdapter() {
          @Override
          public void onRstStreamRead(ChannelHandlerContext context, int id, long error) {
            brokenOff = true;
          }
        };
    GrpcStream.current(new GrpcStream(channel.pipeline().context(handler), listener, out, stream));
    try {
      new CallMeters().newServerStreamTracer("", new Metadata());
      return call.get();
    } finally {
      GrpcStream.current(null);
    }
  }

  /** Returns the queue of a stream with a response that the client has not read to its end. */
  private SendQueue queue() {
    var owner =
        new SendQueue.Owner() {
          @Override
          public void room() {
            throw new AssertionError("nothing was refused");
          }

          @Override
          public void drained() {
            // The test looks only at the stream.
          }
        };
    var queue = grpc(() -> new SendQueue(new OpenCall(), Runnable::run, owner));
    queue.add(WatchResponse.newBuilder().setCancelReason("x".repeat(LONG_BYTES)).build());
    return queue;
  }

  @Test
  void aStreamThatIsReadSlowlyKeepsItsMemoryUntilItsClientStops() throws Exception {
    answer();
    var queue = queue();
    queue.endIfStuck(true);
    for (int i = 0; i < 10; i++) {
      read(1);
      queue.endIfStuck(true);
      assertFalse(brokenOff, "after " + i + " bytes");
    }
    queue.endIfStuck(false);
    assertFalse(brokenOff);
    queue.endIfStuck(true);
    assertTrue(brokenOff);
  }

  @Test
  void anObserverWithNothingToReadGivesItsMemoryBack() {
    var left = new AtomicBoolean();
    var call = grpc(() -> new ObserveCall(new OpenCall(), channel.eventLoop(), null, null));
    call.whenRead(PATIENCE, () -> left.set(true));
    assertFalse(left.get(), "a report can still follow");
    channel.runPendingTasks();
    assertTrue(left.get());
  }

  @Test
  void anObserverGivesBackTheMemoryOfEachLeaderThatItHasRead() throws Exception {
    var call = grpc(() -> new ObserveCall(new OpenCall(), channel.eventLoop(), null, null));
    var read = new ArrayList<String>();
    for (var leader : List.of("a", "b")) {
      call.whenRead(PATIENCE, () -> read.add(leader));
      var kv = KeyValue.newBuilder().setValue(ByteString.copyFromUtf8(leader.repeat(LONG_BYTES)));
      assertTrue(call.offer(List.of(LeaderResponse.newBuilder().setKv(kv).build())));
      channel.runPendingTasks();
    }
    for (var expected : List.of("", "a", "ab")) {
      assertEquals(expected, String.join("", read));
      read(LONG_BYTES);
      channel.flush();
      channel.runPendingTasks();
    }
  }

  /** grpc-java's part of a call that goes on. */
  private final class OpenCall extends ServerCall<byte[], byte[]> {
    @Override
    public void request(int messages) {
      // The client has sent all it will.
    }

    @Override
    public void sendHeaders(Metadata headers) {
      stream.headersSent(false);
    }

    @Override
    public void sendMessage(byte[] message) {
      throw new AssertionError("messages go to the stream");
    }

    @Override
    public void close(Status status, Metadata trailers) {
      throw new AssertionError("the call goes on");
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<byte[], byte[]> getMethodDescriptor() {
      throw new AssertionError("nobody asks");
    }
  }
}
