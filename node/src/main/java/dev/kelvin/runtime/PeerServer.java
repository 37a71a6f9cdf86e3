package dev.kelvin.runtime;

import dev.kelvin.admin.AdminService;
import dev.kelvin.datadir.StartException;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.lease.LeasePeerService;
import dev.kelvin.membership.JoinService;
import dev.kelvin.peer.CallOrigin;
import dev.kelvin.peer.DirectStreams;
import dev.kelvin.peer.GrpcTransport;
import dev.kelvin.peer.MessageDelivery;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.peer.PeerMeters;
import dev.kelvin.peer.PeerService;
import dev.kelvin.proto.peer.HashRequest;
import dev.kelvin.proto.peer.HashResponse;
import dev.kelvin.proto.peer.JoinRequest;
import dev.kelvin.proto.peer.JoinResponse;
import dev.kelvin.store.model.Journals;
import dev.kelvin.transport.BoundedServerChannel;
import dev.kelvin.transport.FileDescriptors;
import dev.kelvin.transport.PortTls;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The gRPC server of the peer port, to which other nodes connect. Clients use another port. */
final class PeerServer implements AutoCloseable {
  /** Far more than members need, so that some clients with the wrong port do not keep them out. */
  private static final int MAX_CONNECTIONS = 4096;

  /** After {@link #close}, it discards what the ends of interrupted streams pass to it. */
  private final ScheduledExecutorService disk =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().name("kelvin-snapshot-receive").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  private final Server server;

  PeerServer(
      List<PeerAddress> listen,
      EventLoopGroup loops,
      MessageDelivery delivery,
      NodeView node,
      AdminService admin,
      PeerMeters meters,
      PortTls tls,
      PeerRights rights) {
    var joins =
        new JoinService(
            node::replica,
            node::cluster,
            node::users,
            () -> node.group().map(group -> group.store().journal()).orElse(Journals.NONE),
            () -> node.isForming() ? node.identity().initialVoters() : 0,
            node.config.replication().membership());
    var leases =
        new LeasePeerService(
            () -> node.group().map(RaftGroup::leases).orElse(null), () -> node.cluster().id());
    var service =
        new PeerService(
            delivery,
            () -> node.group().map(RaftGroup::transport).orElse(null),
            () -> node.group().orElseThrow().storeDirectory().fresh(),
            path -> node.group().orElseThrow().storeDirectory().discard(path),
            disk,
            meters) {
          @Override
          public void join(JoinRequest request, StreamObserver<JoinResponse> answer) {
            boolean vouched = PeerCredentials.VOUCHED.get();
            boolean expected = vouched || rights.isInitialMember(request.getPeerUrlsList());
            var welcome = JoinResponse.newBuilder().setDemandsProof(node.guardsPeers());
            if (vouched && welcome.getDemandsProof()) {
              node.group().map(RaftGroup::secret).ifPresent(welcome::setSecret);
            }
            joins.join(request, () -> !expected && rights.isLocked(), welcome.build(), answer);
          }

          @Override
          public void hash(HashRequest request, StreamObserver<HashResponse> answer) {
            if (node.phase instanceof Phase.Running running) {
              running.tasks().hashes.answer(request.getRevision(), answer);
            } else {
              answer.onError(Status.UNAVAILABLE.asException());
            }
          }
        };
    var builder = NettyServerBuilder.forAddress(socketAddress(listen.getFirst()));
    listen.stream().skip(1).map(PeerServer::socketAddress).forEach(builder::addListenAddress);
    tls.before(DirectStreams.ofServer()).installIn(builder);
    server =
        builder
            .bossEventLoopGroup(loops)
            .workerEventLoopGroup(loops)
            .channelFactory(
                () -> new BoundedServerChannel(MAX_CONNECTIONS, FileDescriptors::takeForPeer))
            .directExecutor()
            .flowControlWindow(8 << 20)
            .maxInboundMessageSize(GrpcTransport.MAX_INBOUND_BYTES)
            // Without keepalives, a stream on which only this node sends would not notice that the
            // other machine has vanished.
            .keepAliveTime(GrpcTransport.KEEPALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(GrpcTransport.KEEPALIVE_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .intercept(new CallOrigin())
            .intercept(new PeerGuard(rights, loops))
            .addService(service)
            .addService(admin)
            .addService(leases)
            .build();
    try {
      server.start();
    } catch (IOException e) {
      throw new StartException(
          "cannot listen for members on %s: %s; choose another address with --listen-peer"
              .formatted(PeerAddress.list(listen), e.getMessage()),
          e);
    }
  }

  private static InetSocketAddress socketAddress(PeerAddress address) {
    return new InetSocketAddress(address.host(), address.port());
  }

  @Override
  public void close() {
    server.shutdownNow();
    disk.shutdownNow();
  }
}
