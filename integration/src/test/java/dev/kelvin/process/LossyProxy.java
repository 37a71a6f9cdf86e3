package dev.kelvin.process;

import dev.kelvin.proto.undo.UndoGrpc;
import dev.kelvin.proto.undo.UndoResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** Passes gRPC calls on to a node, and replaces some of the responses of one method by an error. */
final class LossyProxy extends HandlerRegistry implements AutoCloseable {
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
          return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
          try {
            return message.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  final AtomicInteger responses = new AtomicInteger();
  private final ManagedChannel node;
  private final String method;
  private final BiPredicate<Integer, byte[]> loses;
  private final Server server;

  /**
   * @param loses gets the number of each response of the method, from 1
   */
  LossyProxy(ManagedChannel node, String method, IntPredicate loses) throws IOException {
    this(node, method, (number, _) -> loses.test(number));
  }

  /** Decides about the responses to the steps of an undo. */
  static LossyProxy ofUndo(ManagedChannel node, Predicate<UndoResponse> loses) throws IOException {
    var step = UndoGrpc.getStepMethod();
    return new LossyProxy(
        node,
        "Step",
        (_, bytes) -> loses.test(step.parseResponse(new ByteArrayInputStream(bytes))));
  }

  private LossyProxy(ManagedChannel node, String method, BiPredicate<Integer, byte[]> loses)
      throws IOException {
    this.node = node;
    this.method = method;
    this.loses = loses;
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(this)
            .build()
            .start();
  }

  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
    var descriptor =
        MethodDescriptor.newBuilder(BYTES, BYTES)
            .setFullMethodName(name)
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .build();
    return ServerMethodDefinition.create(descriptor, (call, _) -> forward(call));
  }

  private ServerCall.Listener<byte[]> forward(ServerCall<byte[], byte[]> call) {
    var forwarded = node.newCall(call.getMethodDescriptor(), CallOptions.DEFAULT);
    call.sendHeaders(new Metadata());
    forwarded.start(
        new ClientCall.Listener<>() {
          private boolean lost;

          @Override
          public void onMessage(byte[] message) {
            lost =
                lost
                    || (method.equals(call.getMethodDescriptor().getBareMethodName())
                        && loses.test(responses.incrementAndGet(), message));
            if (lost) {
              forwarded.cancel("lost", null);
            } else {
              call.sendMessage(message);
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            call.close(lost ? Status.UNAVAILABLE.withDescription("lost") : status, trailers);
          }
        },
        new Metadata());
    forwarded.request(Integer.MAX_VALUE);
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] message) {
        forwarded.sendMessage(message);
      }

      @Override
      public void onHalfClose() {
        forwarded.halfClose();
      }
    };
  }

  @Override
  public void close() {
    server.shutdownNow();
    node.shutdownNow();
  }
}
