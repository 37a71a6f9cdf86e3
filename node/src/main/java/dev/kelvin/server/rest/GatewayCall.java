package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.memory.Reservation;
import dev.kelvin.transport.ClientAddresses;
import dev.kelvin.transport.GrpcFraming;
import dev.kelvin.transport.LocalCall;
import dev.kelvin.transport.VertxInternals;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.local.LocalAddress;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * A request to the JSON gateway. It becomes a gRPC call to this node, as in etcd. So a single
 * translation serves all methods, with the checks, limits and errors of the client port. All
 * methods are called on the event loop of the request unless they say otherwise.
 */
final class GatewayCall implements LocalCall.Listener {
  static final String TYPE = "application/json";

  private static final String TOKEN = "Grpc-Metadata-Token";

  private static final String HAS_LEADER = "Grpc-Metadata-Hasleader";
  private static final Logger LOG = Logger.getLogger(GatewayCall.class);

  /** A long text takes a second, for which its translation must not hold up an event loop. */
  private static final Executor TRANSLATORS = Executors.newVirtualThreadPerTaskExecutor();

  /** A body up to this length is translated on the event loop. */
  private static final int SHORT_BYTES = 16 << 10;

  /** Time after which a client is disconnected that takes nothing of what is sent to it. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final HttpServerRequest request;
  private final MethodDescriptor<?, ?> method;
  private final LocalCall.Client client;
  private final GatewayResponse response;

  /** For the request, until the service has it. */
  private final Reservation memory;

  private final Executor loop = RequestEventLoop.current();

  /** Null until the call begins. */
  private LocalCall call;

  GatewayCall(HttpServerRequest request, MethodDescriptor<?, ?> method, Pools plan) {
    this.request = request;
    this.method = method;
    client =
        new LocalCall.Client(
            ClientAddresses.of(VertxInternals.handlerContext(request).channel()),
            request.getHeader(
                request.headers().contains(TOKEN) ? TOKEN : HttpHeaders.AUTHORIZATION),
            "true".equals(request.getHeader(HAS_LEADER)));
    memory = plan.pool(Pool.REQUESTS).reserveSmall();
    response =
        new GatewayResponse(
            request,
            prototype(method.getResponseMarshaller()).getDescriptorForType(),
            !method.getType().serverSendsOneMessage(),
            plan,
            bytes -> call.allow(bytes));
  }

  private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
    return (Message) ((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype();
  }

  /** Returns the client as the service will see it. */
  Caller caller() {
    var token = client.token();
    return (token == null ? Caller.NOBODY : CallerLookup.withToken(token))
        .from(client.address().getHost());
  }

  /**
   * @param services has the services of this node. Called on another thread.
   */
  void begin(ByteString body, LocalCall.Direct direct, Supplier<LocalAddress> services) {
    UnreadResponse.watch(
        request,
        PATIENCE,
        () -> {
          memory.close();
          response.close();
        });
    SlowRequestTimeout.arrived(request);
    if (!memory.admit(GatewayJson.memory(body))) {
      stop(ApiError.TOO_MANY_REQUESTS);
    } else if (body.size() <= SHORT_BYTES && !GatewayMethods.isEndless(method)) {
      translate(
          body,
          messages ->
              call =
                  direct.begin(
                      method.getFullMethodName(),
                      messages.getFirst().toByteArray(),
                      client,
                      loop,
                      this));
    } else {
      TRANSLATORS.execute(() -> translate(body, messages -> frame(messages, services.get())));
    }
  }

  private void translate(ByteString body, Consumer<List<Message>> then) {
    try {
      boolean several = !method.getType().clientSendsOneMessage();
      then.accept(GatewayJson.read(body, prototype(method.getRequestMarshaller()), several));
    } catch (InvalidProtocolBufferException invalid) {
      stop(ApiError.invalidArgument(invalid.getMessage()));
    } catch (RuntimeException defect) {
      LOG.errorf(defect, "%s failed over the JSON gateway", method.getFullMethodName());
      stop(ApiError.INTERNAL_ERROR);
    }
  }

  /** Called on a thread that translates. */
  private void frame(List<Message> messages, LocalAddress services) {
    var encoded =
        Unpooled.buffer(
            messages.stream()
                .mapToInt(each -> GrpcFraming.PREFIX_BYTES + each.getSerializedSize())
                .sum());
    messages.forEach(
        each ->
            encoded.writeByte(0).writeInt(each.getSerializedSize()).writeBytes(each.toByteArray()));
    memory.resize(encoded.readableBytes());
    loop.execute(() -> send(services, encoded));
  }

  private void send(LocalAddress services, ByteBuf messages) {
    if (response.isOver()) {
      return;
    }
    var headers =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .authority("localhost")
            .path("/" + method.getFullMethodName())
            .add("content-type", "application/grpc")
            .add("te", "trailers")
            .add("hasleader", Boolean.toString(client.requiresLeader()))
            .add(ClientAddresses.GATEWAY_HEADER, client.address().toString());
    if (client.token() != null) {
      // gRPC's metadata can have no other characters.
      headers.add("token", client.token().replaceAll("[^ -~]", "?"));
    }
    var channel = VertxInternals.handlerContext(request).channel();
    call = InnerConnection.call(channel.eventLoop(), services, headers, messages, this);
  }

  @Override
  public void sent() {
    memory.close();
  }

  @Override
  public void received(ByteBuf bytes) {
    response.received(bytes);
  }

  @Override
  public void closed(Status status) {
    response.finish(status);
  }

  /** Ends the response with an error. Any thread. */
  void stop(ApiError error) {
    loop.execute(() -> response.end(GatewayError.status(error)));
  }

  /** Must be called when the response was sent, or when the client has gone. */
  void left() {
    // In a task of its own, because the last frame of the call may just be read.
    if (call != null) {
      loop.execute(call::cancel);
    }
  }
}
