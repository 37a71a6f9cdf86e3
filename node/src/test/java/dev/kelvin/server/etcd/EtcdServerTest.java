package dev.kelvin.server.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.memory.Pool;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.WatchCancelRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.v3electionpb.ElectionGrpc;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.service.ClientPort;
import dev.kelvin.server.etcd.service.SnapshotService;
import dev.kelvin.store.model.Effort;
import dev.kelvin.transport.PortTls;
import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EtcdServerTest {
  private static final int PATIENCE_SECONDS = 10;
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 16);
  private RequestHandler requests;
  private ClientPort clientPort;
  private ManagedChannel channel;

  @BeforeEach
  void open() throws Exception {
    var limits = new Limits(1 << 20, 128, 0);
    requests = Handlers.of(node, limits, pool);
    clientPort = new ClientPort(node, limits, requests, HttpRelayTest.NO_HTTP, PortTls.NONE);
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", clientPort.number()).usePlaintext().build();
  }

  @AfterEach
  void close() {
    channel.shutdownNow();
    clientPort.close();
    pool.close();
  }

  private <Q, A> CompletableFuture<Status> begin(MethodDescriptor<Q, A> method, Q request) {
    return begin(method, request, new Metadata());
  }

  /** Begins a call that goes on until the server ends it; completes with how it did. */
  private <Q, A> CompletableFuture<Status> begin(
      MethodDescriptor<Q, A> method, Q request, Metadata headers) {
    var end = new CompletableFuture<Status>();
    var call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<A>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        headers);
    call.request(10);
    call.sendMessage(request);
    if (method.getType() != MethodDescriptor.MethodType.BIDI_STREAMING
        && method != MaintenanceGrpc.getSnapshotMethod()) {
      call.halfClose();
    }
    return end;
  }

  private static PutRequest put(int bytes) {
    return PutRequest.newBuilder()
        .setKey(KEY)
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  @Test
  void aHalfClosedStreamEndsWithItsLastWatch() throws Exception {
    var watches =
        WatchGrpc.newBlockingV2Stub(channel).withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
    var create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();
    var watching = watches.watch();
    watching.write(create);
    watching.halfClose();
    assertTrue(watching.read().getCreated());

    var closed = watches.watch();
    closed.write(create);
    closed.write(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.getDefaultInstance())
            .build());
    closed.halfClose();
    assertTrue(closed.read().getCreated());
    assertTrue(closed.read().getCanceled());
    assertNull(closed.read());

    clientPort.etcd.drain();
    var end = assertThrows(StatusException.class, watching::read);
    assertEquals(ApiError.STOPPED.text(), end.getStatus().getDescription());
  }

  @Test
  void aHealthCheckIsAnsweredWhileRequestsHaveNoMemory() {
    var memory = requests.memory().pool(Pool.REQUESTS);
    try (var all = memory.reserveUrgent()) {
      assertTrue(all.admit(memory.limitBytes()) && all.admit(memory.reserveBytes()));
      for (int i = 0; i < 3; i++) {
        HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
      }
    }
  }

  @Test
  void aStopEndsOpenStreamsAtOnce() throws Exception {
    // What is called before there is a connection gets onto it in any order.
    KVGrpc.newBlockingStub(channel).put(put(1));
    var watch = WatchCreateRequest.newBuilder().setKey(KEY);
    var streams =
        List.of(
            begin(
                WatchGrpc.getWatchMethod(),
                WatchRequest.newBuilder().setCreateRequest(watch).build()),
            begin(LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.getDefaultInstance()),
            begin(ElectionGrpc.getObserveMethod(), LeaderRequest.newBuilder().setName(KEY).build()),
            begin(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance()),
            begin(HealthGrpc.getWatchMethod(), HealthCheckRequest.getDefaultInstance()));
    // On the same connection, so behind them.
    KVGrpc.newBlockingStub(channel).put(put(1));
    long begin = System.nanoTime();
    clientPort.etcd.drain();
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
    for (var stream : streams) {
      var status = stream.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertEquals(Status.Code.UNAVAILABLE, status.getCode(), status::toString);
      assertEquals("etcdserver: server stopped", status.getDescription());
    }
    assertTrue(millis < EtcdServer.DRAIN_MILLIS, () -> "waited for " + millis + " ms");
  }

  @Test
  void aNodeThatDoesNotHaveTheDataYetGivesNoSnapshot() throws Exception {
    node.state = NodeState.LEARNER;
    node.joining = true;
    var status =
        begin(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance())
            .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertEquals(Status.Code.UNAVAILABLE, status.getCode());
    assertEquals(SnapshotService.JOINING.text(), status.getDescription());
  }

  @Test
  void aSnapshotObeysWhatWasCommittedButNotYetApplied() throws Exception {
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    maintenance.status(StatusRequest.getDefaultInstance());
    node.replica.holdBack = true;
    var end = begin(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
    // On the same connection, so behind it.
    maintenance.status(StatusRequest.getDefaultInstance());

    node.store.auth = Users.rootAndAnn();
    node.replica.release();

    var status = end.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertEquals("etcdserver: user name is empty", status.getDescription());
  }

  @Test
  void aMemberThatCannotCatchUpWithItsLeaderGivesNoSnapshot() throws Exception {
    node.replica.failure = Failure.TIMEOUT;
    var status =
        begin(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance())
            .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertEquals("etcdserver: request timed out", status.getDescription());
  }

  /** jetcd begins such a watch again, unless the error is "no leader". */
  @Test
  void aWatchWhoseExpiredTokenCannotBeCheckedIsUnavailable() throws Exception {
    node.store.auth = Users.rootAndAnn();
    var headers = new Metadata();
    headers.put(TOKEN, "expired");
    var watch = WatchCreateRequest.newBuilder().setKey(KEY);
    var request = WatchRequest.newBuilder().setCreateRequest(watch).build();
    for (var failure : List.of(Failure.NO_LEADER, Failure.TOO_MANY_REQUESTS)) {
      node.replica.failure = failure;
      var status =
          begin(WatchGrpc.getWatchMethod(), request, headers)
              .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertEquals(Status.Code.UNAVAILABLE, status.getCode(), status::toString);
      assertEquals("etcdserver: request timed out", status.getDescription());
    }
  }

  @Test
  void renewalsWaitForOtherReadsTogetherAndAreAnsweredUpToAForbiddenOne() throws Exception {
    var hash = BCrypt.withDefaults().hashToString(4, "secret".toCharArray());
    node.store.auth = Users.after(Users.rootAndAnn(), Users.changePassword("ann", hash));
    var login = AuthenticateRequest.newBuilder().setName("ann").setPassword("secret").build();
    var headers = new Metadata();
    headers.put(TOKEN, AuthGrpc.newBlockingStub(channel).authenticate(login).getToken());
    var end = new CompletableFuture<Status>();
    var renewed = new LinkedBlockingQueue<Long>();
    var call = channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(LeaseKeepAliveResponse response) {
            renewed.add(response.getID());
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        headers);
    int leases = 500;
    node.store.grantLease(leases - 1, 60, List.of(KEY));
    call.request(leases);
    // One check for each lease would take 50 s behind these reads.
    var reads =
        new Runnable() {
          @Override
          public void run() {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            pool.offer(Effort.BRIEF, this);
          }
        };
    pool.offer(Effort.BRIEF, reads);
    for (long id = 1; id <= leases; id++) {
      call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
    call.halfClose();
    var status = end.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertEquals(Status.Code.PERMISSION_DENIED, status.getCode(), status::toString);
    assertEquals(LongStream.range(1, leases - 1).boxed().toList(), List.copyOf(renewed));
  }

  @Test
  void aUserSeesTheStatusOfALearner() {
    var hash = BCrypt.withDefaults().hashToString(4, "secret".toCharArray());
    node.store.auth =
        Users.after(
            AuthState.NONE, Users.add("root", hash), Users.grant("root", "root"), Users.ENABLE);
    node.state = NodeState.LEARNER;
    var login = AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
    var headers = new Metadata();
    headers.put(TOKEN, AuthGrpc.newBlockingStub(channel).authenticate(login).getToken());
    var status =
        MaintenanceGrpc.newBlockingStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .status(StatusRequest.getDefaultInstance());
    assertTrue(status.getIsLearner());
  }

  /** One that was on its way when the node began to stop. */
  @Test
  void aHealthWatchAfterTheStopIsEndedToo() throws Exception {
    clientPort.health.stop();
    var status =
        begin(HealthGrpc.getWatchMethod(), HealthCheckRequest.getDefaultInstance())
            .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertEquals("etcdserver: server stopped", status.getDescription());
  }

  /** Whether it was carried out nobody knows; "cancelled" would say that the client gave up. */
  @Test
  void callsThatAStopInterruptsAreUnavailable() throws Exception {
    node.replica.holdBack = true;
    var direct = begin(KVGrpc.getPutMethod(), put(1));
    var inFrames = begin(KVGrpc.getPutMethod(), put(100_000));
    for (long begin = System.nanoTime(); node.replica.proposals.get() < 2; Thread.onSpinWait()) {
      assertTrue(System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS), "in vain");
    }
    clientPort.etcd.drain();
    for (var call : List.of(direct, inFrames)) {
      var status = call.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
      assertEquals(Status.Code.UNAVAILABLE, status.getCode(), status::toString);
    }
  }

  @Test
  void metadataMayBeLongAndWhatIsTooLongFailsOnlyItsCall() {
    for (int kib : new int[] {9, 200, 300, 9}) {
      var metadata = new Metadata();
      metadata.put(TOKEN, "x".repeat(kib * 1024));
      var stub =
          KVGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
      if (kib < 256) {
        stub.put(put(1));
      } else {
        assertThrows(StatusRuntimeException.class, () -> stub.put(put(1)));
      }
    }
  }
}
