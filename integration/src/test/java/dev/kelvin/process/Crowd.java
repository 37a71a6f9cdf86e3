package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Clients that take memory of a node and keep it, until they all leave. */
final class Crowd implements AutoCloseable {
  private final NodeProcess node;
  private final List<Socket> sockets = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  Crowd(NodeProcess node) {
    this.node = node;
  }

  /** Sends the start of a conversation, as far as the node takes it, and reads nothing. */
  Socket send(String address, String text) throws IOException {
    var place = HostAndPort.fromString(address);
    var socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout(60_000);
    socket.connect(new InetSocketAddress(place.getHost(), place.getPort()));
    try {
      socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    } catch (SocketException refused) {
      socket.close();
    }
    return socket;
  }

  static String http(String methodAndPath, int bodyBytes, String body) {
    return "%s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(methodAndPath, bodyBytes, body);
  }

  Socket gateway(String path, String json) throws IOException {
    return send(node.clientAddress(), http("POST /v3/" + path, json.length(), json));
  }

  /** Reads until a text has arrived, and returns all that was read. */
  static String readUntil(Socket socket, String end) throws IOException {
    var text = new StringBuilder();
    var buffer = new byte[64 << 10];
    for (int from = 0; text.indexOf(end, from) < 0; ) {
      from = text.length() - end.length();
      int count = socket.getInputStream().read(buffer);
      assertTrue(count > 0, text::toString);
      text.append(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
    }
    return text.toString();
  }

  private ManagedChannel channel(int windowBytes) {
    channels.add(
        NettyChannelBuilder.forTarget(node.clientAddress())
            .usePlaintext()
            .flowControlWindow(windowBytes)
            .build());
    return channels.getLast();
  }

  /**
   * Begins calls whose responses nobody reads.
   *
   * @param complete whether the node learns that the request has ended
   */
  <R, A> void stall(int calls, MethodDescriptor<R, A> method, R request, boolean complete) {
    var channel = channel(1000);
    // Only the messages of a stream are sent before its end.
    var streaming = method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
    for (int i = 0; i < calls; i++) {
      var call = channel.newCall(streaming, CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(request);
      if (complete) {
        call.halfClose();
      }
    }
  }

  /** Watches different keys until the node refuses one, and returns the reason. */
  String watchUntilRefused() throws Exception {
    var call =
        WatchGrpc.newBlockingV2Stub(channel(1 << 20))
            .withDeadlineAfter(10, TimeUnit.MINUTES)
            .watch();
    int batch = 500;
    for (int first = 0; ; first += batch) {
      for (int i = first; i < first + batch; i++) {
        call.write(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("watched/" + i)))
                .build());
      }
      for (int i = 0; i < batch; i++) {
        var response = call.read();
        if (response.getCanceled()) {
          return response.getCancelReason();
        }
      }
    }
  }

  /** Sets keys {@code ttl/…} with a lease each until the node refuses them. */
  void leaseUntilRefused(String cacheAddress) throws IOException {
    var socket = send(cacheAddress, "");
    int batch = 2000;
    for (int first = 0; ; first += batch) {
      var sets = Unpooled.buffer();
      for (int i = first; i < first + batch; i++) {
        var key = ("ttl/" + i).getBytes(StandardCharsets.US_ASCII);
        sets.writeByte(1).writeIntLE(key.length).writeBytes(key).writeIntLE(0).writeIntLE(3600);
      }
      sets.readBytes(socket.getOutputStream(), sets.readableBytes());
      if (socket.getInputStream().readNBytes(batch)[0] != 1) {
        return;
      }
    }
  }

  @Override
  public void close() throws IOException {
    channels.forEach(ManagedChannel::shutdownNow);
    for (var socket : sockets) {
      socket.close();
    }
  }
}
