package dev.kelvin.app.training;

import com.google.protobuf.ByteString;
import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.Options;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.tls.ChannelSecurity;
import dev.kelvin.tls.ClientTls;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the calls of service discovery and locks, of the JSON gateway and of Prometheus, with TLS
 * and a user.
 */
@NullMarked
final class TrainingEveryday {
  private static final String PUT =
      "{\"key\":\"anNvbg==\",\"value\":\"%s\"}".formatted("A".repeat(400));
  private static final String RANGE =
      "{\"key\":\"a2V5LTEyMw==\",\"range_end\":\"a2V5LTEyNA==\",\"limit\":10}";
  private static final int RENEWALS = 8;

  private final Address client;
  private final Address http;
  private final Channel channel;
  private final Metadata headers;
  private final ClientTls tls = ClientTls.trustingAll(Optional.empty());

  private interface Turn {
    void take(int number) throws Exception;
  }

  /** The headers have the token, which the channel sends. */
  TrainingEveryday(Options node, Channel channel, Metadata headers) throws IOException {
    client = node.listenAddresses().client();
    http = node.listenAddresses().http();
    this.channel = channel;
    this.headers = headers;
  }

  void run(Duration time) throws InterruptedException, ExecutionException {
    long endNanos = System.nanoTime() + time.toNanos();
    var clients = new ArrayList<Callable<Integer>>();
    for (Turn turn :
        List.<Turn>of(
            this::lock,
            this::lock,
            this::renew,
            this::renew,
            this::renew,
            this::json,
            this::json,
            this::json,
            this::connect,
            this::scrape)) {
      clients.add(() -> repeat(turn, endNanos));
    }
    try (var threads = Executors.newCachedThreadPool()) {
      for (var result : threads.invokeAll(clients)) {
        result.get();
      }
    }
  }

  /** Returns how many turns have succeeded. On a full machine, some calls time out. */
  private static int repeat(Turn turn, long endNanos) throws Exception {
    int succeeded = 0;
    for (int number = 0; succeeded == 0 || System.nanoTime() - endNanos < 0; number++) {
      try {
        turn.take(number);
        succeeded++;
      } catch (IOException | StatusException | StatusRuntimeException e) {
        if (succeeded == 0 && System.nanoTime() - endNanos >= 0) {
          throw e;
        }
      }
    }
    return succeeded;
  }

  private long grant() {
    var request = LeaseGrantRequest.newBuilder().setTTL(60).build();
    return LeaseGrpc.newBlockingStub(channel).leaseGrant(request).getID();
  }

  /** Joins a queue as etcd's clients do, and leaves it with its lease. */
  private void lock(int number) {
    var kv = KVGrpc.newBlockingStub(channel);
    long lease = grant();
    var key = ByteString.copyFromUtf8("lock/" + lease);
    var first =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("lock/"))
            .setRangeEnd(ByteString.copyFromUtf8("lock0"))
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .setLimit(1);
    var txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setCreateRevision(0);
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setLease(lease);
    txn.addSuccessBuilder().setRequestRange(first);
    long revision = kv.txn(txn.build()).getHeader().getRevision();
    kv.range(first.setMaxCreateRevision(revision - 1).setRevision(number % 2 * revision).build());
    LeaseGrpc.newBlockingStub(channel)
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  /** Opens a stream for each renewal. */
  private void renew(int number) throws InterruptedException, StatusException {
    long lease = grant();
    var leases = LeaseGrpc.newBlockingV2Stub(channel);
    for (int i = 0; i < RENEWALS; i++) {
      var stream = leases.leaseKeepAlive();
      stream.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
      stream.read();
      stream.cancel("renewed", null);
      leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build());
    }
  }

  private void json(int number) throws IOException {
    switch (number % 4) {
      case 0 -> request(client, "/v3/kv/put", PUT);
      case 1 -> request(client, "/v1/kv/json", "");
      default -> request(client, "/v3/kv/range", RANGE);
    }
  }

  private void scrape(int number) throws IOException {
    request(http, List.of("/livez", "/readyz", "/health", "/metrics").get(number % 4), "");
  }

  private void request(Address to, String path, String body) throws IOException {
    var connection = (HttpURLConnection) URI.create("http://" + to + path).toURL().openConnection();
    connection.setRequestProperty("Authorization", headers.get(AotTrainingLoad.TOKEN));
    if (!body.isEmpty()) {
      connection.setDoOutput(true);
      connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    }
    // A key is missing until the first put.
    boolean found = connection.getResponseCode() != HttpURLConnection.HTTP_NOT_FOUND;
    try (var response = found ? connection.getInputStream() : connection.getErrorStream()) {
      response.readAllBytes();
    }
  }

  private void connect(int number) {
    var fresh =
        NettyChannelBuilder.forAddress(
                client.host(), client.port(), ChannelSecurity.of(Optional.of(tls)))
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    try {
      var key = ByteString.copyFromUtf8("key-" + number);
      KVGrpc.newBlockingStub(fresh).range(RangeRequest.newBuilder().setKey(key).build());
    } finally {
      fresh.shutdownNow();
    }
  }
}
