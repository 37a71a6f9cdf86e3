package dev.kelvin.operator.admin;

import com.google.common.util.concurrent.ListenableFuture;
import dev.kelvin.proto.care.BootstrapRequest;
import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.CareGrpc.CareBlockingStub;
import dev.kelvin.proto.care.DemoteRequest;
import dev.kelvin.proto.care.DrainRequest;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.PromoteRequest;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.Routing;
import dev.kelvin.proto.care.SetAsideRequest;
import dev.kelvin.proto.care.SkipRevisionsRequest;
import dev.kelvin.proto.care.Snapshot;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.TransferRequest;
import dev.kelvin.tls.ChannelSecurity;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Calls the admin service of nodes, at the addresses of their pods. Each call uses a new
 * connection, because the addresses change with the pods and calls are rare. No call blocks for
 * longer than its deadline. Thread-safe.
 */
public final class AdminClient implements AutoCloseable {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private final Duration statusDeadline;
  private final Duration changeDeadline;
  private final EventLoopGroup loops =
      new NioEventLoopGroup(1, new DefaultThreadFactory("kelvin-admin", true));

  /**
   * @param statusDeadline deadline for {@link #statuses}, which nodes answer from memory, and for
   *     {@link AuthSession#status}
   * @param changeDeadline deadline for all other calls, which may have to wait for a leader and for
   *     a majority to agree
   */
  public AdminClient(Duration statusDeadline, Duration changeDeadline) {
    this.statusDeadline = statusDeadline;
    this.changeDeadline = changeDeadline;
  }

  /**
   * Asks all nodes for their status at the same time. Returns when each of them has answered or its
   * deadline is over.
   *
   * @param addresses addresses of the nodes, by a key that the caller chooses
   * @param hopeless keys of the nodes that get only a tenth of the deadline
   * @param seenPosition a log position that the leader is to look for; empty for none
   * @return the answers by key, without the nodes that did not answer
   */
  public Map<String, StatusResponse> statuses(
      Map<String, AdminAddress> addresses, Set<String> hopeless, String seenPosition)
      throws InterruptedException {
    var request =
        StatusRequest.newBuilder().setSeenPosition(seenPosition).setWithVitals(true).build();
    List<ManagedChannel> channels = new ArrayList<>();
    Map<String, ListenableFuture<StatusResponse>> asked = new HashMap<>();
    try {
      addresses.forEach(
          (key, address) -> {
            var channel = channel(address);
            channels.add(channel);
            long millis = statusDeadline.toMillis() / (hopeless.contains(key) ? 10 : 1);
            asked.put(
                key,
                CareGrpc.newFutureStub(channel)
                    .withInterceptors(credentials(address))
                    .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                    .status(request));
          });
      Map<String, StatusResponse> answers = new HashMap<>();
      for (var call : asked.entrySet()) {
        try {
          answers.put(call.getKey(), call.getValue().get());
        } catch (ExecutionException e) {
          // The caller sees that the answer of this node is missing.
          continue;
        }
      }
      return answers;
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  /**
   * Makes a node found a cluster.
   *
   * @param from snapshot to found the cluster from. The node then answers at once, and its status
   *     reports the progress.
   * @param rootPassword unless it is empty, the cluster is locked from its first moment
   */
  public void bootstrap(
      AdminAddress node,
      long cluster,
      long incarnation,
      Optional<Snapshot> from,
      String rootPassword)
      throws AdminException {
    var request =
        BootstrapRequest.newBuilder()
            .setClusterId(cluster)
            .setIncarnation(incarnation)
            .setRootPassword(rootPassword);
    from.ifPresent(request::setSnapshot);
    call(node, stub -> stub.bootstrap(request.build()));
  }

  /**
   * Makes a waiting node ask members to add it, until one of them does. The call returns at once.
   *
   * @param incarnation incarnation of the node that is meant. By now the address may belong to
   *     another node, which refuses the call.
   * @param members peer addresses of members.
   */
  public void join(AdminAddress node, long incarnation, List<String> members)
      throws AdminException {
    call(
        node,
        stub ->
            stub.join(
                JoinRequest.newBuilder()
                    .addAllMembers(members.stream().filter(AdminClient::isAddress).toList())
                    .setIncarnation(incarnation)
                    .build()));
  }

  /** A stored list of members can have an invalid address, with which a node refuses the call. */
  private static boolean isAddress(String peer) {
    try {
      var uri = new URI("http://" + peer);
      return uri.getHost() != null && uri.getPort() > 0 && uri.getPort() <= 65535;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** Makes a learner a voter. Any member can be called. */
  public void promote(AdminAddress node, long cluster, long member) throws AdminException {
    call(
        node,
        stub ->
            stub.promote(
                PromoteRequest.newBuilder()
                    .setMemberId(member)
                    .setRouting(routing(cluster))
                    .build()));
  }

  /** Removes a member. Any other member can be called. */
  public void remove(AdminAddress node, long cluster, long member) throws AdminException {
    call(
        node,
        stub ->
            stub.remove(
                RemoveRequest.newBuilder()
                    .setMemberId(member)
                    .setRouting(routing(cluster))
                    .build()));
  }

  /** Transfers leadership to a member. Any member can be called. */
  public void transfer(AdminAddress node, long cluster, long to) throws AdminException {
    call(
        node,
        stub ->
            stub.transfer(
                TransferRequest.newBuilder().setTo(to).setRouting(routing(cluster)).build()));
  }

  /** An empty password changes none. */
  public void demote(AdminAddress node, long cluster, String rootPassword) throws AdminException {
    call(
        node,
        stub ->
            stub.demote(
                DemoteRequest.newBuilder()
                    .setClusterId(cluster)
                    .setRootPassword(rootPassword)
                    .build()));
  }

  /** Has a cluster go on beyond all revisions that it can have used. Any member can be called. */
  public void skipRevisions(AdminAddress node, long cluster) throws AdminException {
    call(
        node,
        stub ->
            stub.skipRevisions(SkipRevisionsRequest.newBuilder().setClusterId(cluster).build()));
  }

  /** Makes a member send its clients away. */
  public void drain(AdminAddress node, long member) throws AdminException {
    call(node, stub -> stub.drain(DrainRequest.newBuilder().setMemberId(member).build()));
  }

  /** Makes a node rename the data of its removed member, so that it can join as a new member. */
  public void setAside(AdminAddress node, long member) throws AdminException {
    call(node, stub -> stub.setAside(SetAsideRequest.newBuilder().setMemberId(member).build()));
  }

  /**
   * Makes a survivor the only voter of a cluster with a new ID.
   *
   * @param bump number of revisions to skip; empty for all that the others can have used
   */
  public void recover(
      AdminAddress node, long member, long cluster, long newCluster, Optional<Long> bump)
      throws AdminException {
    var request =
        RecoverRequest.newBuilder()
            .setMemberId(member)
            .setClusterId(cluster)
            .setNewClusterId(newCluster);
    bump.ifPresent(request::setBumpRevision);
    call(node, stub -> stub.recover(request.build()));
  }

  /**
   * Connects to etcd's service Auth.
   *
   * @param node client port of a node
   */
  public AuthSession auth(AdminAddress node) {
    return new AuthSession(node, channel(node), statusDeadline, changeDeadline);
  }

  private static Routing routing(long cluster) {
    return Routing.newBuilder().setClusterId(cluster).build();
  }

  private interface Call {
    Object on(CareBlockingStub stub);
  }

  private void call(AdminAddress address, Call call) throws AdminException {
    var channel = channel(address);
    try {
      call.on(
          CareGrpc.newBlockingStub(channel)
              .withInterceptors(credentials(address))
              .withDeadlineAfter(changeDeadline.toMillis(), TimeUnit.MILLISECONDS));
    } catch (StatusRuntimeException e) {
      throw new AdminException(address, e.getStatus());
    } finally {
      channel.shutdownNow();
    }
  }

  private static ClientInterceptor credentials(AdminAddress address) {
    var headers = new Metadata();
    address.authorization().forEach(value -> headers.put(AUTHORIZATION, value));
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  private ManagedChannel channel(AdminAddress address) {
    var channel =
        NettyChannelBuilder.forAddress(
            address.host(), address.port(), ChannelSecurity.of(address.tls()));
    if (address.tls().isPresent()) {
      // The certificate is for the name of the pod, not for its address.
      channel.overrideAuthority(address.name());
    }
    return channel
        .eventLoopGroup(loops)
        .channelType(NioSocketChannel.class)
        .directExecutor()
        .build();
  }

  @Override
  public void close() {
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
