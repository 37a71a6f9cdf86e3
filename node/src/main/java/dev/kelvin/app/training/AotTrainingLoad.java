package dev.kelvin.app.training;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.app.logging.EarlyLogs;
import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.Options;
import dev.kelvin.app.server.NodeFactory;
import dev.kelvin.app.server.NodeStarter;
import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.TransferRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.tls.ChannelSecurity;
import dev.kelvin.tls.ClientTls;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the other nodes and the clients of an {@link AotTraining}. They need a process of their own,
 * because the JVM would otherwise record their code, too.
 */
final class AotTrainingLoad {
  private static final int CLIENTS = 192;
  private static final int CONNECTIONS = 4;
  private static final int KEYS = 20_000;
  private static final long PATIENCE_SECONDS = 120;

  /** Duration of the load while the recorded node leads, and again while it follows. */
  private static final long SECONDS = 4;

  private static final String ROOT = "root";
  private static final AuthenticateRequest LOGIN =
      AuthenticateRequest.newBuilder().setName(ROOT).setPassword(ROOT).build();
  static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** What all calls send. Changed only while no client runs. */
  private final Metadata headers = new Metadata();

  private final List<ManagedChannel> channels = new ArrayList<>();
  private volatile long end;

  private AotTrainingLoad() {}

  /**
   * @param args the argument of {@link AotTraining#nodes}
   */
  public static void main(String[] args) {
    var nodes = AotTraining.nodes(List.of(args));
    EarlyLogs.enable(nodes.getLast());
    var others = new ArrayList<NodeFactory.Running>();
    for (var options : nodes.subList(1, nodes.size())) {
      others.add(NodeStarter.factory().start(options));
    }
    var load = new AotTrainingLoad();
    int code = 1;
    try {
      load.run(nodes.getFirst());
      code = 0;
    } catch (Exception e) {
      System.err.println("kelvin: training failed: " + e);
    }
    load.channels.forEach(ManagedChannel::shutdownNow);
    others.forEach(NodeFactory.Running::close);
    // Threads that still run would keep the process alive.
    System.exit(code);
  }

  private void run(Options first) throws Exception {
    var admin = CareGrpc.newBlockingStub(channel(first.listenAddresses().peer(), Optional.empty()));
    awaitVoters(admin);
    var tls = Optional.of(ClientTls.trustingAll(Optional.empty()));
    for (int i = 0; i < CONNECTIONS; i++) {
      channel(first.listenAddresses().client(), i % 2 == 0 ? tls : Optional.empty());
    }
    TrainingLists.run(channels.getLast());
    stand();
    use();
    admin.transfer(TransferRequest.getDefaultInstance());
    logIn();
    use();
    new TrainingEveryday(first, channels.get(1), headers).run(Duration.ofSeconds(2 * SECONDS));
  }

  private ManagedChannel channel(Address address, Optional<ClientTls> tls) {
    var channel =
        NettyChannelBuilder.forAddress(address.host(), address.port(), ChannelSecurity.of(tls))
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    channels.add(channel);
    return channel;
  }

  /** Switches authentication on. All later calls have a token. */
  private void logIn() {
    var auth = AuthGrpc.newBlockingStub(channels.getLast());
    auth.userAdd(AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(ROOT).build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    headers.put(TOKEN, auth.authenticate(LOGIN).getToken());
  }

  private static void awaitVoters(CareGrpc.CareBlockingStub admin) throws TimeoutException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (true) {
      var status = admin.status(StatusRequest.getDefaultInstance());
      if (status.getState() == State.VOTER
          && status.getMembersList().stream().filter(m -> !m.getLearner()).count()
              == AotTraining.NODES) {
        return;
      }
      if (System.nanoTime() > deadline) {
        throw new TimeoutException("no cluster of three");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  /** Starts a watch of about half of the keys, and renews a lease. */
  private void stand() {
    var watch = WatchGrpc.newStub(channels.getLast()).watch(new Ignored<>());
    watch.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key-1"))
                    .setRangeEnd(ByteString.copyFromUtf8("key-2"))
                    .setPrevKv(true))
            .build());
    var lease =
        LeaseGrpc.newBlockingStub(channels.getLast())
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
            .getID();
    var renewals = LeaseGrpc.newStub(channels.getLast()).leaseKeepAlive(new Ignored<>());
    for (int i = 0; i < 100; i++) {
      renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }
  }

  /** Makes the calls that are most common, with {@link #CLIENTS} clients at a time. */
  private void use() throws TimeoutException, InterruptedException {
    end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    var under = new Phaser(1);
    for (int i = 0; i < CLIENTS; i++) {
      under.register();
      new Client(channels.get(1 + i % CONNECTIONS), i, under).next();
    }
    under.awaitAdvanceInterruptibly(
        under.arriveAndDeregister(), SECONDS + PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  /** Makes one call after the other. */
  private final class Client {
    private static final ByteString VALUE = ByteString.copyFrom(new byte[200]);

    private final KVGrpc.KVStub kv;
    private final AuthGrpc.AuthStub auth;
    private final Phaser under;
    private int turn;

    Client(ManagedChannel channel, int turn, Phaser under) {
      kv = KVGrpc.newStub(channel);
      auth = AuthGrpc.newStub(channel);
      this.turn = turn;
      this.under = under;
    }

    private void next() {
      if (System.nanoTime() > end) {
        under.arriveAndDeregister();
        return;
      }
      turn += 7;
      var key = ByteString.copyFromUtf8("key-" + turn * 31L % KEYS);
      var put = PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
      var range = RangeRequest.newBuilder().setKey(key);
      switch (turn % 32) {
        case 0 -> kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build(), answer());
        case 1, 2 -> kv.txn(transaction(key, put, turn % 3), answer());
        case 3 ->
            kv.range(
                range.setRangeEnd(ByteString.copyFromUtf8("key-9")).setLimit(50).build(), answer());
        case 4 -> kv.rangeStream(neighbours(key), answer());
        case 5, 6, 7 -> kv.range(range.setSerializable(true).build(), answer());
        case 8, 9, 10, 11, 12, 13, 14, 15 -> kv.range(range.build(), answer());
        case 16, 17 -> auth.authenticate(LOGIN, answer());
        case 18, 19 -> kv.range(neighbours(key), answer());
        case 20 -> kv.txn(gets(turn), answer());
        default -> kv.put(put, answer());
      }
    }

    private <T extends MessageLite> StreamObserver<T> answer() {
      return new StreamObserver<>() {
        @Override
        public void onNext(T answer) {
          // The next call starts in onCompleted.
        }

        @Override
        public void onError(Throwable error) {
          // Some calls fail while leadership moves, and logins while there are no users.
          next();
        }

        @Override
        public void onCompleted() {
          next();
        }
      };
    }
  }

  /** Asks for the keys that begin with the same three digits, which are about a hundred. */
  private static RangeRequest neighbours(ByteString key) {
    var prefix = key.substring(0, Math.min(key.size(), "key-123".length()));
    return RangeRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(prefix.concat(ByteString.copyFromUtf8("~")))
        .build();
  }

  /** Some of these transactions are too long for an event loop. */
  private static TxnRequest gets(int turn) {
    var txn = TxnRequest.newBuilder();
    for (int i = turn % 21; i >= 0; i--) {
      var key = ByteString.copyFromUtf8("key-" + (turn + i) * 31L % KEYS);
      txn.addSuccessBuilder().getRequestRangeBuilder().setKey(key);
    }
    return txn.build();
  }

  /** Has the form in which Kubernetes writes. Each result of the comparison takes its turn. */
  private static TxnRequest transaction(ByteString key, PutRequest put, int result) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(0)
                .setResultValue(result))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build();
  }

  private static final class Ignored<T> implements StreamObserver<T> {
    @Override
    public void onNext(T value) {
      // Only the work of the node matters.
    }

    @Override
    public void onError(Throwable error) {
      // The stream ends when the node stops.
    }

    @Override
    public void onCompleted() {
      // The stream ends when the node stops.
    }
  }
}
