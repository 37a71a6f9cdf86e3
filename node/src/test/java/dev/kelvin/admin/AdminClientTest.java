package dev.kelvin.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.transport.PortTls;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.nio.NioEventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AdminClientTest {
  @Test
  void aCallThatFailsAfterItsResponseHasNoOtherAnswer() throws Exception {
    var service =
        new CareGrpc.CareImplBase() {
          @Override
          public void status(StatusRequest request, StreamObserver<StatusResponse> answer) {
            answer.onNext(StatusResponse.getDefaultInstance());
            answer.onError(Status.INTERNAL.asException());
          }
        };
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service)
            .build()
            .start();
    var loops = new NioEventLoopGroup(1);
    try {
      var answers = new LinkedBlockingQueue<Optional<StatusResponse>>();
      var address = new PeerAddress("127.0.0.1", server.getPort());
      var client =
          new AdminClient(
              new PeerChannels(PortTls.NONE),
              loops,
              () -> PeerCredentials.NONE,
              () -> PeerCredentials.NONE);
      client.status(address, answers::add);
      assertEquals(Optional.empty(), answers.poll(10, TimeUnit.SECONDS));
    } finally {
      server.shutdownNow();
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
