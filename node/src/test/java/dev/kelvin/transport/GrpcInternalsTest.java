package dev.kelvin.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.server.etcd.service.HealthService;
import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Fails if a new version of grpc-java has changed what the client and peer ports rely on. */
class GrpcInternalsTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void trailersHaveTheCodeAndThePercentEncodedText() {
    var trailers = GrpcInternals.trailers(Status.NOT_FOUND.withDescription("100 % é\n"));
    assertEquals("5", trailers.get("grpc-status").toString());
    assertEquals("100 %25 %C3%A9%0A", trailers.get("grpc-message").toString());
    assertEquals(1, GrpcInternals.trailers(Status.OK).size());
  }

  @Test
  void aStepLeadsToTheHandlerThatWasChanged() throws Exception {
    var changed = new CompletableFuture<Http2ConnectionHandler>();
    GrpcInternals.Step step =
        (next, _) ->
            atStart(
                (context, event) -> {
                  context.pipeline().replace(context.name(), null, next);
                  context.fireUserEventTriggered(event);
                });
    var server = start(GrpcInternals.plaintext(changed::complete).after(step));
    var address = new InetSocketAddress(LOOPBACK, server.getPort());
    var channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
    try {
      HealthGrpc.newBlockingStub(channel)
          .withDeadlineAfter(30, SECONDS)
          .check(HealthCheckRequest.getDefaultInstance());
      assertTrue(changed.get(30, SECONDS).connection().remote().lastStreamCreated() > 0);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Test
  void aServerThatStopsDoesNotWaitForAReleasedConnection() throws Exception {
    var released = new CompletableFuture<Void>();
    GrpcInternals.Step step =
        (_, release) ->
            atStart(
                (_, _) -> {
                  release.run();
                  released.complete(null);
                });
    var server = start(GrpcInternals.plaintext(_ -> {}).after(step));
    try (var client = new Socket(LOOPBACK, server.getPort())) {
      released.get(30, SECONDS);
      assertTrue(server.shutdown().awaitTermination(30, SECONDS), "waits for " + client);
    } finally {
      server.shutdownNow();
    }
  }

  private static Server start(GrpcInternals.Negotiator negotiator) throws IOException {
    var builder = NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0));
    return negotiator.installIn(builder).addService(new HealthService()).build().start();
  }

  private static ChannelHandler atStart(BiConsumer<ChannelHandlerContext, Object> action) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void userEventTriggered(ChannelHandlerContext context, Object event) {
        action.accept(context, event);
      }
    };
  }
}
