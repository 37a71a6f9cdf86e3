package dev.kelvin.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quarkus.test.junit.QuarkusTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the gRPC server does for every service. */
@QuarkusTest
class GrpcServerTest extends ServerTestBase {
  @Test
  void aMessageAboveTheTransportsLimitIsRefused() {
    var large =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("big"))
            .setValue(ByteString.copyFrom(new byte[3 << 20]))
            .build();
    var refusal =
        assertThrows(
            StatusRuntimeException.class, () -> KVGrpc.newBlockingStub(channel).put(large));
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
  }

  @Test
  void callsThatRequireALeaderFailWithoutOne() {
    fake.replica.leader = 0;
    var range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    assertRefused(
        Status.Code.UNAVAILABLE,
        "etcdserver: no leader",
        () -> KVGrpc.newBlockingStub(requiringLeader()).range(range));
    assertRefused(
        Status.Code.UNAVAILABLE,
        "etcdserver: no leader",
        () ->
            ClusterGrpc.newBlockingStub(requiringLeader())
                .memberList(MemberListRequest.getDefaultInstance()));
  }

  @Test
  void clientsOfHttp1FindTheHttpPortHereToo() throws Exception {
    try (var client = HttpClient.newHttpClient()) {
      var health = URI.create("http://localhost:" + grpcPort() + "/health");
      var answer = client.send(HttpRequest.newBuilder(health).build(), BodyHandlers.ofString());
      assertEquals("{\"health\":\"true\",\"reason\":\"\"}", answer.body());
    }
  }

  @Test
  void anUnknownMethodIsUnimplemented() {
    var unknown =
        MaintenanceGrpc.getStatusMethod().toBuilder()
            .setFullMethodName("etcdserverpb.Nothing/Status")
            .build();
    var refusal =
        assertThrows(
            StatusRuntimeException.class,
            () ->
                ClientCalls.blockingUnaryCall(
                    channel, unknown, CallOptions.DEFAULT, StatusRequest.getDefaultInstance()));
    assertEquals(Status.Code.UNIMPLEMENTED, refusal.getStatus().getCode());
  }

  /** Both versions have the same messages. */
  @ParameterizedTest
  @ValueSource(strings = {"v1", "v1alpha"})
  void reflectionListsTheServicesAndNoOthers(String version) throws Exception {
    var method =
        ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
            .setFullMethodName(
                "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
            .build();
    var answer = new CompletableFuture<ServerReflectionResponse>();
    var requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(method, CallOptions.DEFAULT),
            new StreamObserver<>() {
              @Override
              public void onNext(ServerReflectionResponse response) {
                answer.complete(response);
              }

              @Override
              public void onError(Throwable problem) {
                answer.completeExceptionally(problem);
              }

              @Override
              public void onCompleted() {
                answer.completeExceptionally(new IllegalStateException("no answer"));
              }
            });
    requests.onNext(ServerReflectionRequest.newBuilder().setListServices("*").build());
    var names =
        answer.get(10, TimeUnit.SECONDS).getListServicesResponse().getServiceList().stream()
            .map(s -> s.getName())
            .sorted()
            .toList();
    requests.onCompleted();
    assertEquals(
        List.of(
            "etcdserverpb.Auth",
            "etcdserverpb.Cluster",
            "etcdserverpb.KV",
            "etcdserverpb.Lease",
            "etcdserverpb.Maintenance",
            "etcdserverpb.Watch",
            "grpc.health.v1.Health",
            "kelvin.console.v1.Console",
            "kelvin.history.v1.History",
            "kelvin.migration.v1.Migration",
            "kelvin.standby.v1.Standby",
            "kelvin.tenant.v1.Tenants",
            "kelvin.undo.v1.Undo",
            "kelvin.v1.KeyValue",
            "v3electionpb.Election",
            "v3lockpb.Lock"),
        names);
  }
}
