package dev.kelvin.admin;

import dev.kelvin.error.ApiError;
import dev.kelvin.membership.LeaderClient;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.MemberSearch;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.MembersResponse;
import dev.kelvin.proto.care.PromoteRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.Routing;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.TransferRequest;
import dev.kelvin.proto.care.UpdateRequest;
import dev.kelvin.proto.peer.HashRequest;
import dev.kelvin.proto.peer.HashResponse;
import dev.kelvin.proto.peer.PeerGrpc;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.tls.ChannelSecurity;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Calls the admin service of other nodes. Calls are rare, so each one opens its own connection. A
 * connection that is kept could lead to an address that now belongs to another node.
 */
public final class AdminClient implements LeaderClient {
  /**
   * More than the leader needs. A proposal times out after 7 s with the default timing, and a
   * transfer of leadership may come first.
   */
  private static final long CHANGE_SECONDS = 12;

  private static final long HASH_MINUTES = 30;
  private static final long STATUS_MILLIS = 1_000;

  /** The first TLS handshakes of nodes that start together take long. */
  private static final long SEARCH_MILLIS = 3_000;

  private final PeerChannels channels;
  private final EventLoopGroup loops;
  private final Supplier<PeerCredentials> credentials;
  private final Supplier<PeerCredentials> observer;

  /**
   * @param credentials returns what shows that this node is a member
   * @param observer the same for questions about the status
   */
  public AdminClient(
      PeerChannels channels,
      EventLoopGroup loops,
      Supplier<PeerCredentials> credentials,
      Supplier<PeerCredentials> observer) {
    this.observer = observer;
    this.credentials = credentials;
    this.channels = channels;
    this.loops = loops;
  }

  @Override
  public void change(
      ClusterState cluster, long leader, MemberChange change, MemberChanges.Answer answer) {
    var address = address(cluster, leader);
    if (address.isEmpty()) {
      answer.refused(ApiError.NOT_LEADER);
      return;
    }
    var channel = connect(address.get());
    var stub = changing(channel);
    var routing = routing(cluster);
    var observer =
        new Once<MembersResponse>(
            channel,
            response ->
                answer.done(
                    AdminMessages.member(response.getMember()), AdminMessages.members(response)),
            failure -> answer.refused(refusal(failure)));
    switch (change) {
      case MemberChange.Add(var member, _) ->
          stub.add(AdminMessages.add(member, routing), observer);
      case MemberChange.Promote(long id) ->
          stub.promote(
              PromoteRequest.newBuilder().setMemberId(id).setRouting(routing).build(), observer);
      case MemberChange.Remove(long id) ->
          stub.remove(
              RemoveRequest.newBuilder().setMemberId(id).setRouting(routing).build(), observer);
      case MemberChange.Update(long id, var peerUrls) ->
          stub.update(
              UpdateRequest.newBuilder()
                  .setMemberId(id)
                  .addAllPeerUrls(peerUrls)
                  .setRouting(routing)
                  .build(),
              observer);
      default -> throw new IllegalArgumentException("is not passed on: " + change);
    }
  }

  @Override
  public void transfer(
      ClusterState cluster, long leader, long to, Consumer<Optional<ApiError>> answer) {
    var address = address(cluster, leader);
    if (address.isEmpty()) {
      answer.accept(Optional.of(ApiError.NOT_LEADER));
      return;
    }
    var channel = connect(address.get());
    changing(channel)
        .transfer(
            TransferRequest.newBuilder().setTo(to).setRouting(routing(cluster)).build(),
            confirmation(channel, answer));
  }

  /** Asks a member for its status. The answer is empty if the member does not respond. */
  public void status(Member member, Consumer<Optional<StatusResponse>> answer) {
    var address = PeerAddress.first(member.peerUrls());
    if (address.isEmpty()) {
      answer.accept(Optional.empty());
      return;
    }
    // After a pod was moved, another node may have its address.
    status(
        address.get(),
        said -> answer.accept(said.filter(status -> status.getMemberId() == member.id())));
  }

  /** Asks the node at an address for its status. The answer is empty if no node responds. */
  public void status(PeerAddress address, Consumer<Optional<StatusResponse>> answer) {
    status(
        address,
        STATUS_MILLIS,
        status -> answer.accept(Optional.of(status)),
        _ -> answer.accept(Optional.empty()));
  }

  /** Asks who is at an address, as a {@link MemberSearch.Question}. */
  public void identify(
      PeerAddress address, Consumer<StatusResponse> answer, Consumer<String> failure) {
    status(
        address,
        SEARCH_MILLIS,
        answer,
        why ->
            failure.accept(
                why.getCode() == Status.Code.DEADLINE_EXCEEDED
                    ? "it does not answer in time"
                    : ChannelSecurity.reason(why)));
  }

  private void status(
      PeerAddress address,
      long timeoutMillis,
      Consumer<StatusResponse> answer,
      Consumer<Status> failure) {
    var channel = connect(address);
    asObserver(CareGrpc.newStub(channel))
        .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
        .status(StatusRequest.getDefaultInstance(), new Once<>(channel, answer, failure));
  }

  /**
   * Tells a waiting node to join a cluster. The answer is empty if the node now asks the members to
   * admit it.
   */
  public void join(PeerAddress address, JoinRequest request, Consumer<Optional<ApiError>> answer) {
    var channel = connect(address);
    changing(channel).join(request, confirmation(channel, answer));
  }

  /** Asks a member for the hash of its keys. The answer is empty if it gives none. */
  public void hash(PeerAddress address, long revision, Consumer<Optional<HashResponse>> answer) {
    var channel = connect(address);
    credentials
        .get()
        .attachTo(PeerGrpc.newStub(channel))
        .withDeadlineAfter(HASH_MINUTES, TimeUnit.MINUTES)
        .hash(
            HashRequest.newBuilder().setRevision(revision).build(),
            new Once<>(
                channel,
                hash -> answer.accept(Optional.of(hash)),
                _ -> answer.accept(Optional.empty())));
  }

  private CareGrpc.CareStub changing(ManagedChannel channel) {
    return credentials
        .get()
        .attachTo(CareGrpc.newStub(channel))
        .withDeadlineAfter(CHANGE_SECONDS, TimeUnit.SECONDS);
  }

  private static Routing routing(ClusterState cluster) {
    return Routing.newBuilder().setClusterId(cluster.id()).setForwarded(true).build();
  }

  private static Optional<PeerAddress> address(ClusterState cluster, long member) {
    return cluster.member(member).flatMap(m -> PeerAddress.first(m.peerUrls()));
  }

  /** The connection closes by itself when it has had no call for half a minute. */
  ManagedChannel connect(PeerAddress address) {
    return channels
        .to(address)
        .eventLoopGroup(loops)
        .channelType(NioSocketChannel.class)
        .directExecutor()
        .idleTimeout(30, TimeUnit.SECONDS)
        .build();
  }

  <S extends AbstractStub<S>> S asObserver(S stub) {
    return observer.get().attachTo(stub);
  }

  CareGrpc.CareBlockingStub asMember(CareGrpc.CareBlockingStub stub) {
    return credentials.get().attachTo(stub);
  }

  private static <T> Once<T> confirmation(
      ManagedChannel channel, Consumer<Optional<ApiError>> answer) {
    return new Once<>(
        channel,
        _ -> answer.accept(Optional.empty()),
        failure -> answer.accept(Optional.of(refusal(failure))));
  }

  /** Returns the other node's refusal, or a timeout if the connection has failed. */
  private static ApiError refusal(Status failure) {
    var text = failure.getDescription();
    boolean refused =
        switch (failure.getCode()) {
          case DEADLINE_EXCEEDED -> false;
          case UNAVAILABLE ->
              text != null && (text.startsWith("etcdserver: ") || text.startsWith("kelvin: "));
          default -> text != null;
        };
    return refused ? new ApiError(failure.getCode().value(), text) : ApiError.TIMEOUT;
  }

  /** Receives one answer, then closes the connection. */
  private static final class Once<T> implements StreamObserver<T> {
    private final ManagedChannel channel;
    private final Consumer<T> answer;
    private final Consumer<Status> failure;
    private T received;

    Once(ManagedChannel channel, Consumer<T> answer, Consumer<Status> failure) {
      this.channel = channel;
      this.answer = answer;
      this.failure = failure;
    }

    @Override
    public void onNext(T response) {
      // The call may still fail. The caller must not get two answers.
      received = response;
    }

    @Override
    public void onError(Throwable error) {
      channel.shutdown();
      failure.accept(Status.fromThrowable(error));
    }

    @Override
    public void onCompleted() {
      channel.shutdown();
      if (received == null) {
        failure.accept(Status.UNKNOWN);
      } else {
        answer.accept(received);
      }
    }
  }
}
