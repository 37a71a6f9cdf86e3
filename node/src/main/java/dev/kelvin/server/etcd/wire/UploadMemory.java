package dev.kelvin.server.etcd.wire;

import com.google.common.primitives.Ints;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.GrpcFraming;
import grpc.health.v1.HealthGrpc;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Limits the memory of requests that grpc-java handles, for all connections together. A single
 * request takes memory from its first frame until it is answered. The requests of a stream take
 * memory until the stream takes them. When the memory is used up, only the call that needs more is
 * refused. As a tracer, this class learns when requests are taken or answered.
 */
public final class UploadMemory extends ServerStreamTracer.Factory {
  /** Approximate memory for the objects of a frame, in addition to its bytes. */
  private static final int FRAME_OVERHEAD = 128;

  private static final ServerStreamTracer COMPLETE = new ServerStreamTracer() {};

  /** The objects of a call, here and in grpc-java. */
  private static final int CALL_BYTES = 3 << 10;

  private static final String HEALTH_CHECK = "/" + HealthGrpc.getCheckMethod().getFullMethodName();

  /** Enough for the request of a health check. */
  private static final int HEALTH_CHECK_BYTES = 64;

  private static final String RENEWALS =
      "/" + LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName();

  /** Methods with one request whose calls can go on forever. */
  private static final Pattern ENDLESS = Pattern.compile(".*/(Lock|Campaign|Observe)");

  private final MemoryPool requests;
  private final Function<Supplier<Caller>, Pools> shares;
  private final MemoryPool clients;
  private final Duration patience;

  /** The methods that take a single request. */
  private final Set<AsciiString> paths;

  /**
   * @param shares tells the memory that a client may use
   * @param patience how long a client may pause in the middle of a request
   * @param services services whose methods may take a single request. The methods of all others are
   *     treated as streams.
   */
  public UploadMemory(
      Pools memory,
      Function<Supplier<Caller>, Pools> shares,
      Duration patience,
      Collection<ServerServiceDefinition> services) {
    requests = memory.pool(Pool.REQUESTS);
    clients = memory.pool(Pool.CLIENTS);
    this.shares = shares;
    this.patience = patience;
    paths =
        services.stream()
            .flatMap(s -> s.getMethods().stream())
            .map(ServerMethodDefinition::getMethodDescriptor)
            .filter(m -> m.getType().clientSendsOneMessage())
            .map(m -> AsciiString.of("/" + m.getFullMethodName()))
            .collect(Collectors.toSet());
  }

  /** Returns an empty reservation for requests. */
  Reservation reserve() {
    return requests.reserveSmall();
  }

  /**
   * The calls that a connection can have. A client would queue further ones without an error. So
   * this is more than the streams that the memory allows, and leaves room for short calls.
   */
  public int maxCalls() {
    long streams = (clients.maxBytes() + clients.reserveBytes()) / CALL_BYTES;
    return Ints.saturatedCast(streams + DirectCalls.MAX_CALLS);
  }

  /** Returns the listener that passes a connection's frames to grpc-java. */
  Http2FrameListener bound(Http2ConnectionHandler handler, DirectResponses out) {
    return new Frames(handler, out);
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    var upload = GrpcStream.current().upload();
    return upload == null ? COMPLETE : upload;
  }

  private final class Frames extends Http2FrameListenerDecorator {
    private final Http2FrameListener grpc;
    private final Http2Connection connection;
    private final Http2Connection.PropertyKey uploads;
    private final Http2Connection.PropertyKey calls;
    private final Http2Connection.PropertyKey streams;
    private final DirectResponses out;

    /** One at a time takes no memory beyond that of its connection, so it is never refused. */
    private Http2Stream healthCheck;

    Frames(Http2ConnectionHandler handler, DirectResponses out) {
      super(handler.decoder().frameListener());
      grpc = handler.decoder().frameListener();
      this.out = out;
      connection = handler.connection();
      uploads = connection.newKey();
      calls = connection.newKey();
      streams = connection.newKey();
      connection.addListener(
          new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
              end(stream);
            }
          });
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int id,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean end)
        throws Http2Exception {
      var stream = connection.stream(id);
      var call = new GrpcStream(context, grpc, out, stream);
      var path = headers.path();
      // grpc-java refuses a call without a path.
      boolean single = path != null && paths.contains(AsciiString.of(path));
      var share = shares.apply(() -> Callers.of(headers, context.channel()));
      if (stream.getProperty(calls) == null
          && !admit(stream, String.valueOf(path), single, share)) {
        call.refuse(ApiError.TOO_MANY_REQUESTS);
        return;
      }
      if (!end) {
        int freeBytes = stream == healthCheck ? HEALTH_CHECK_BYTES : 0;
        var upload = new Upload(context.executor(), call, single, share, freeBytes);
        stream.setProperty(uploads, upload);
        call.upload(upload);
      }
      GrpcStream.current(call);
      try {
        super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, end);
      } finally {
        GrpcStream.current(null);
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean end)
        throws Http2Exception {
      int length = data.readableBytes();
      if (length == 0 && !end) {
        // The frame says nothing, but grpc-java would keep an object for it.
        return padding;
      }
      var stream = connection.stream(id);
      Upload upload = stream.getProperty(uploads);
      boolean free = upload == null || length == 0 || upload.take(length);
      if (!free && upload.single) {
        upload.call.refuse(ApiError.TOO_MANY_REQUESTS);
        return length + padding;
      }
      if (end && upload != null && upload.single) {
        upload.looks.cancel(false);
      }
      int consumed = super.onDataRead(context, id, data, padding, end);
      if (!free && upload.incomplete()) {
        upload.call.refuse(ApiError.TOO_MANY_REQUESTS);
      }
      return consumed;
    }

    /** Calls that wait must not keep out those that end their wait. */
    private boolean admit(Http2Stream stream, String path, boolean single, Pools share) {
      if (single && !ENDLESS.matcher(path).matches()) {
        var memory = share.pool(Pool.REQUESTS).reserveSmall();
        stream.setProperty(calls, memory);
        if (healthCheck == null && path.equals(HEALTH_CHECK)) {
          healthCheck = stream;
          return true;
        }
        return memory.admit(CALL_BYTES);
      }
      boolean renews = path.equals(RENEWALS);
      var pool = share.pool(Pool.CLIENTS);
      var memory = renews ? pool.reserveUrgent() : pool.reserve();
      stream.setProperty(calls, memory);
      if (!memory.admit(CALL_BYTES)) {
        return false;
      }
      if (renews) {
        return true;
      }
      boolean begun = ClientConnection.beginStream(out.channel());
      stream.setProperty(streams, begun);
      return begun;
    }

    private void end(Http2Stream stream) {
      if (stream == healthCheck) {
        healthCheck = null;
      }
      if (Boolean.TRUE.equals(stream.removeProperty(streams))) {
        ClientConnection.endStream(out.channel());
      }
      Reservation call = stream.removeProperty(calls);
      if (call != null) {
        call.close();
      }
      Upload upload = stream.removeProperty(uploads);
      if (upload != null) {
        upload.end();
      }
    }
  }

  /** The memory for the requests of one call. */
  public final class Upload extends ServerStreamTracer {
    private final GrpcStream call;
    private final boolean single;
    private final int freeBytes;
    private final ScheduledFuture<?> looks;

    /** Length of the requests in bytes, without the overhead of their frames. */
    private long length;

    private final Reservation memory;
    private long takenBefore;
    private long sentBefore;

    Upload(EventExecutor loop, GrpcStream call, boolean single, Pools share, int freeBytes) {
      this.freeBytes = freeBytes;
      memory = share.pool(Pool.REQUESTS).reserveSmall();
      this.call = call;
      this.single = single;
      sentBefore = call.sent();
      long millis = patience.toMillis();
      looks = loop.scheduleWithFixedDelay(this::look, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Takes memory for a frame. Returns false if there is none. */
    boolean take(int bytes) {
      length += bytes;
      return length <= freeBytes || memory.admit(bytes + FRAME_OVERHEAD);
    }

    /**
     * Takes memory for a request that was longer than its frames, because it was compressed.
     * Returns false if there is none.
     */
    public boolean decompressed(int bytes) {
      return memory.admit(Math.max(0, bytes - memory.bytes()));
    }

    /** Whether grpc-java holds a request, or waits for one. */
    private boolean incomplete() {
      return single || length > 0;
    }

    /** Called when grpc-java passes a request on. */
    @Override
    public void inboundMessageRead(int number, long wireSize, long size) {
      if (!single) {
        long left = length - GrpcFraming.PREFIX_BYTES - wireSize;
        memory.resize(memory.bytes() * left / length);
        length = left;
      }
    }

    /** Called when grpc-java sends a response. */
    @Override
    public void outboundMessage(int number) {
      if (single) {
        memory.close();
      }
    }

    private void look() {
      long sent = call.sent();
      // A stream whose client still reads responses may take the next request later.
      if (incomplete() && memory.bytes() == takenBefore && sent == sentBefore) {
        call.refuse(ApiError.TIMEOUT);
      }
      takenBefore = memory.bytes();
      sentBefore = sent;
    }

    void end() {
      looks.cancel(false);
      length = 0;
      memory.close();
    }
  }
}
