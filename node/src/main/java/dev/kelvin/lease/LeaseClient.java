package dev.kelvin.lease;

import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.lease.AskRequest;
import dev.kelvin.proto.lease.AskResponse;
import dev.kelvin.proto.lease.LeaseTimesGrpc;
import dev.kelvin.proto.lease.Question;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Sends lease queries to the leader. It keeps its connection as long as the same member leads and
 * answers. After a failure it tries the address from which the leader connected, and after another
 * one the leader's URL again. Used only on its executor, where the answers also arrive.
 */
public final class LeaseClient implements LeaseForwarder.Others, AutoCloseable {
  private final Supplier<ClusterState> cluster;
  private final LongFunction<Optional<PeerAddress>> origin;
  private final Supplier<PeerCredentials> credentials;
  private final PeerChannels channels;
  private final EventLoopGroup loops;
  private final Executor executor;
  private final int deadlineMillis;
  private long asked;
  private List<String> parsedUrls = List.of();
  private Optional<PeerAddress> url = Optional.empty();
  private boolean atOrigin;
  private PeerAddress address;
  private ManagedChannel channel;

  /**
   * @param origin returns another address than its URL at which a member may be reached
   * @param deadlineMillis limit for a call, and for opening a connection
   */
  public LeaseClient(
      Supplier<ClusterState> cluster,
      LongFunction<Optional<PeerAddress>> origin,
      Supplier<PeerCredentials> credentials,
      PeerChannels channels,
      EventLoopGroup loops,
      Executor executor,
      int deadlineMillis) {
    this.cluster = cluster;
    this.origin = origin;
    this.credentials = credentials;
    this.channels = channels;
    this.loops = loops;
    this.executor = executor;
    this.deadlineMillis = deadlineMillis;
  }

  @Override
  public void ask(long leader, List<LeaseQuery> questions, Lessor.Answer answer) {
    var now = cluster.get();
    var urls = now.member(leader).map(Member::peerUrls).orElse(List.of());
    if (!urls.equals(parsedUrls)) {
      parsedUrls = urls;
      url = PeerAddress.first(urls);
    }
    if (url.isEmpty()) {
      answer.unknown();
      return;
    }
    if (leader != asked) {
      asked = leader;
      atOrigin = false;
    }
    var other = atOrigin ? origin.apply(leader) : Optional.<PeerAddress>empty();
    connect(other.orElse(url.get()), url.get().authority());
    var request = AskRequest.newBuilder().setClusterId(now.id());
    for (var ask : questions) {
      request.addQuestions(Question.newBuilder().setLease(ask.lease()).setRenew(ask.renew()));
    }
    credentials
        .get()
        .attachTo(LeaseTimesGrpc.newStub(channel))
        .withDeadlineAfter(deadlineMillis, TimeUnit.MILLISECONDS)
        .ask(
            request.build(),
            new StreamObserver<>() {
              private AskResponse response;

              @Override
              public void onNext(AskResponse said) {
                response = said;
              }

              @Override
              public void onError(Throwable error) {
                executor.execute(
                    () -> {
                      // There may be another leader or another address, or the connection is
                      // broken. In each case the next call opens a new connection.
                      close();
                      atOrigin = !atOrigin;
                      answer.unknown();
                    });
              }

              @Override
              public void onCompleted() {
                executor.execute(
                    () -> {
                      if (response == null || response.getTimesCount() != questions.size()) {
                        answer.unknown();
                      } else {
                        answer.done(
                            response.getTimesList().stream()
                                .map(t -> new LeaseQuery.Times(t.getSeconds(), t.getGranted()))
                                .toList());
                      }
                    });
              }
            });
  }

  /**
   * @param authority host and port for which the leader has a certificate
   */
  private void connect(PeerAddress to, String authority) {
    if (channel != null && to.equals(address)) {
      return;
    }
    close();
    address = to;
    channel =
        channels
            .to(to)
            .overrideAuthority(authority)
            .eventLoopGroup(loops)
            .channelType(NioSocketChannel.class)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, deadlineMillis)
            .directExecutor()
            .build();
  }

  @Override
  public void close() {
    if (channel != null) {
      channel.shutdownNow();
      channel = null;
    }
  }
}
