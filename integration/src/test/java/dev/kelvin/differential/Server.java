package dev.kelvin.differential;

import com.google.protobuf.Message;
import dev.kelvin.checker.client.TokenHeader;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MemberListResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One of the two servers as its clients see it, and what its IDs mean. */
final class Server implements AutoCloseable {
  private static final long LIMIT_SECONDS = 20;

  final String name;
  private final ManagedChannel connection;
  private final GatewayClient gateway;

  /** Tokens of the last logins, by user. */
  private final Map<String, String> tokens = new HashMap<>();

  /** Of the user who sends the requests; empty for nobody. */
  private String token = "";

  /** Sends the token with every call. */
  Channel channel;

  /** Leases whose ID it chose, in the order of their grants. */
  private final List<Long> leases = new ArrayList<>();

  private final List<Long> added = new ArrayList<>();

  /** What its numbers stand for. */
  final Map<Long, Long> meanings = new ConcurrentHashMap<>();

  /** What its addresses stand for. */
  final Map<String, String> addresses;

  private final long member;
  final long revision;

  /**
   * @param address HOST:PORT, where it serves already
   */
  Server(String name, String address, String peerAddress) {
    this.name = name;
    addresses =
        Map.of("http://" + address, "http://client", "http://" + peerAddress, "http://peer");
    connection =
        NettyChannelBuilder.forTarget(address)
            .usePlaintext()
            .maxInboundMessageSize(256 << 20)
            .build();
    channel = connection;
    gateway = new GatewayClient(address);
    var answer = call(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance());
    if (!(answer.message() instanceof MemberListResponse list)) {
      throw new IllegalStateException(name + " does not tell its members: " + answer);
    }
    member = list.getHeader().getMemberId();
    meanings.put(list.getHeader().getClusterId(), 1L);
    meanings.put(member, Symbols.MEMBER);
    var put = call(Rpc.RANGE, Requests.get("x"));
    revision = Headers.revision(put.message());
  }

  /**
   * How a call ended: a message, or code and text of an error.
   *
   * @param http status of an error that came over the JSON gateway, else 0
   */
  record Answer(Message message, Status status, int http) {
    Answer(Message message, Status status) {
      this(message, status, 0);
    }

    @Override
    public String toString() {
      return message != null
          ? Symbols.print(message)
          : "%s \"%s\"%s"
              .formatted(
                  status.getCode(), status.getDescription(), http == 0 ? "" : ", HTTP " + http);
    }
  }

  /** The user's last token is sent from now on. Who has none sends an invalid one. */
  void as(String user) {
    token = user.isEmpty() ? "" : tokens.getOrDefault(user, "none");
    channel = ClientInterceptors.intercept(connection, TokenHeader.with(token));
  }

  void loggedIn(String user, String issued) {
    tokens.put(user, issued);
  }

  Answer call(Rpc rpc, Message request) {
    return await(begin(rpc, request, ""));
  }

  /**
   * @param path on the JSON gateway; empty for gRPC
   */
  Future<Message> begin(Rpc rpc, Message request, String path) {
    var reply = new Reply(rpc.method.getType() == MethodType.SERVER_STREAMING);
    reply.orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS);
    if (path.isEmpty()) {
      var call = channel.newCall(rpc.method, CallOptions.DEFAULT);
      ClientCalls.asyncServerStreamingCall(call, request, reply);
      reply.whenComplete((_, _) -> call.cancel("no more is needed", null));
    } else {
      var exchange = post(rpc, path, List.of(request), reply);
      reply.whenComplete((_, _) -> exchange.cancel(true));
    }
    return reply;
  }

  /** Begins a call over the JSON gateway, to be cancelled by who wants no more answers. */
  Future<?> post(
      Rpc rpc, String path, List<? extends Message> requests, StreamObserver<Message> answers) {
    return gateway.begin(rpc, path, token, requests, answers);
  }

  static Answer await(Future<Message> call) {
    try {
      return new Answer(call.get(), null);
    } catch (ExecutionException e) {
      return switch (e.getCause()) {
        case TimeoutException _ -> new Answer(null, Status.DEADLINE_EXCEEDED);
        case GatewayClient.HttpError error -> new Answer(null, error.getStatus(), error.http);
        default -> new Answer(null, Status.fromThrowable(e.getCause()));
      };
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A lease, whose ID it chose, was granted. */
  void granted(long lease) {
    meanings.put(lease, Symbols.LEASE + leases.size());
    leases.add(lease);
  }

  /** A member, whose ID it chose, was added. */
  void added(long id) {
    meanings.put(id, Symbols.ADDED);
    added.addFirst(id);
  }

  /** What a symbol other than a revision is here; others as they are. */
  long resolve(long value) {
    if (Symbols.near(value, Symbols.LEASE)) {
      return leases.isEmpty()
          ? 404
          : leases.get(Math.floorMod(value - Symbols.LEASE, leases.size()));
    } else if (Symbols.near(value, Symbols.MEMBER)) {
      return member;
    } else if (Symbols.near(value, Symbols.ADDED)) {
      long index = value - Symbols.ADDED;
      return index < added.size() ? added.get((int) index) : 404;
    }
    return value;
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
