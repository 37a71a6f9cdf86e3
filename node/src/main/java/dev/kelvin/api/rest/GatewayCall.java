package dev.kelvin.api.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * A request to the JSON gateway. It becomes a gRPC call to this node, as in etcd. So a single
 * translation serves all methods, with the checks, limits and errors of the client port. All
 * methods are called on the event loop of the request unless they say otherwise.
 */
final class GatewayCall extends ClientCall.Listener<ByteString> {
  static final String TYPE = "application/json";

  private static final Logger LOG = Logger.getLogger(GatewayCall.class);

  /** A long text takes a second, for which its translation must not hold up an event loop. */
  private static final Executor TRANSLATORS = Executors.newVirtualThreadPerTaskExecutor();

  /** Time after which a client is disconnected that takes nothing of what is sent to it. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** A response arrives in the buffers of its connection, and is then copied. */
  private static final int COPIES = 2;

  /** With the value {@code true}, a call fails if the node knows no leader. */
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final MethodDescriptor<Message, Message> method;
  private final boolean stream;

  /** Whether the method changes nothing, so that it can be called again. */
  private final boolean repeatable;

  private final GatewayMemory memory;
  private final Executor loop = RequestEventLoop.current();

  /** Null until the call begins, and when it is over. */
  private ClientCall<Message, ByteString> call;

  /** Makes the call again; null if it was repeated already, or cannot be. */
  private Runnable repetition;

  /** Whether the call was canceled because there is no memory for its response now. */
  private boolean shortOfMemory;

  /** Size of the request, in bytes. */
  private int length;

  /** The response, except that of a stream. */
  private Buffer answer = Buffer.buffer();

  @SuppressWarnings("unchecked")
  GatewayCall(HttpServerRequest request, MethodDescriptor<?, ?> method, GatewayMemory memory) {
    this.request = request;
    this.method = (MethodDescriptor<Message, Message>) method;
    this.memory = memory;
    response = request.response();
    stream = !method.getType().serverSendsOneMessage();
    repeatable = method == KVGrpc.getRangeMethod();
    if (!repeatable) {
      memory.allowOverdraft();
    }
  }

  /**
   * @param channel connects with the services of this node. Called on another thread.
   */
  void begin(ByteString body, Supplier<Channel> channel) {
    UnreadResponse.watch(request, PATIENCE, memory::close);
    SlowRequestTimeout.arrived(request);
    length = body.size();
    long bytes = GatewayJson.memory(body);
    memory.await(
        bytes,
        length,
        free -> {
          if (free && memory.take(bytes)) {
            TRANSLATORS.execute(() -> translate(() -> read(body, channel)));
          } else {
            stop(ApiError.TOO_MANY_REQUESTS);
          }
        });
  }

  /** Called on a thread that translates. */
  private void read(ByteString body, Supplier<Channel> channel) throws IOException {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
    boolean several = !method.getType().clientSendsOneMessage();
    var messages = GatewayJson.read(body, marshaller.getMessagePrototype(), several);
    var services = channel.get();
    loop.execute(
        () -> {
          repetition = repeatable ? () -> send(services, messages) : null;
          send(services, messages);
        });
  }

  private CallOptions options() {
    var arriving =
        new ClientStreamTracer() {
          @Override
          public void inboundWireSize(long bytes) {
            if (!memory.take(COPIES * bytes)) {
              lackMemory();
            }
          }
        };
    return CallOptions.DEFAULT
        .withExecutor(TRANSLATORS)
        .withStreamTracerFactory(
            new ClientStreamTracer.Factory() {
              @Override
              public ClientStreamTracer newClientStreamTracer(
                  ClientStreamTracer.StreamInfo info, Metadata headers) {
                return arriving;
              }
            });
  }

  /** A step that translates a message. */
  private interface Translation {
    void run() throws IOException;
  }

  /** Any thread. */
  private void translate(Translation translation) {
    try {
      translation.run();
    } catch (InvalidProtocolBufferException invalid) {
      stop(ApiError.invalidArgument(invalid.getMessage()));
    } catch (IOException noMemory) {
      lackMemory();
    } catch (RuntimeException defect) {
      LOG.errorf(defect, "%s failed over the JSON gateway", method.getFullMethodName());
      stop(ApiError.INTERNAL_ERROR);
    }
  }

  private void send(Channel services, List<Message> messages) {
    if (isOver()) {
      return;
    }
    var raw = method.toBuilder(method.getRequestMarshaller(), GatewayJson.BYTES).build();
    call = services.newCall(raw, options());
    var headers = new Metadata();
    if ("true".equals(request.getHeader("Grpc-Metadata-Hasleader"))) {
      headers.put(HAS_LEADER, "true");
    }
    forward(HttpHeaders.AUTHORIZATION, "authorization", headers);
    forward("Grpc-Metadata-Token", "token", headers);
    call.start(this, headers);
    messages.forEach(call::sendMessage);
    call.halfClose();
    call.request(1);
  }

  private void forward(CharSequence header, String key, Metadata headers) {
    var value = request.getHeader(header);
    if (value != null) {
      // grpc-java would leave out a value with other characters, and write all of it into the log.
      var printable = value.replaceAll("[^ -~]", "?");
      headers.put(Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER), printable);
    }
  }

  /** Whether the response was sent, or the client has gone. */
  private boolean isOver() {
    return response.ended() || response.closed();
  }

  /** Called on a thread that translates. */
  @Override
  public void onMessage(ByteString message) {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getResponseMarshaller();
    var type = marshaller.getMessagePrototype();
    translate(
        () -> {
          var text =
              type instanceof WatchResponse
                  ? GatewayJson.writeWatch(message, memory)
                  : GatewayJson.write(GatewayJson.parse(message, type, memory), stream, memory);
          loop.execute(() -> respond(text));
        });
  }

  private void respond(Buffer text) {
    if (isOver()) {
      return;
    }
    if (!response.headWritten()) {
      response.putHeader("Content-Type", TYPE);
      if (stream) {
        response.setChunked(true);
      }
    }
    if (stream) {
      // Each message is a chunk of its own, as in etcd, because some clients take chunks for lines.
      response.write(text).onSuccess(_ -> next());
    } else {
      // Whether the call succeeds is known only at its end.
      answer = text;
      memory.trim();
    }
  }

  private void next() {
    memory.release();
    if (call != null) {
      call.request(1);
    }
  }

  /** Called on a thread that translates. */
  @Override
  public void onClose(Status status, Metadata trailers) {
    loop.execute(
        () -> {
          call = null;
          if (shortOfMemory) {
            repeat();
          } else {
            end(status);
          }
        });
  }

  /** Called when there is no memory for a response. Any thread. */
  private void lackMemory() {
    loop.execute(
        () -> {
          if (isOver() || shortOfMemory) {
            return;
          }
          if (repetition == null || memory.hasShare()) {
            end(status(ApiError.ANSWER_TOO_LONG));
          } else {
            shortOfMemory = true;
            call.cancel("no memory for the response", null);
          }
        });
  }

  /** Makes the call again when other calls have given back their memory. */
  private void repeat() {
    var next = repetition;
    repetition = null;
    shortOfMemory = false;
    memory.await(
        memory.share(),
        length,
        free -> loop.execute(free ? next : () -> end(status(ApiError.TOO_MANY_REQUESTS))));
  }

  private void end(Status status) {
    if (isOver()) {
      return;
    }
    if (status.isOk()) {
      response.end(answer);
    } else {
      GatewayError.answer(response, status, stream);
    }
  }

  /** Ends the response with an error. Any thread. */
  void stop(ApiError error) {
    loop.execute(() -> end(status(error)));
  }

  private static Status status(ApiError error) {
    return Status.fromCodeValue(error.code()).withDescription(error.text());
  }

  /** Must be called when the response was sent, or when the client has gone. */
  void left() {
    if (call != null) {
      call.cancel("the response is over", null);
    }
  }
}
