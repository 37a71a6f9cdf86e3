package dev.kelvin.server.etcd.service;

import dev.kelvin.error.ApiError;
import dev.kelvin.server.etcd.wire.Statuses;
import grpc.health.v1.HealthGrpc;
import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * gRPC's health protocol, as in etcd: it covers only the server as a whole (the service named ""),
 * which is SERVING as long as it runs. Readiness is on the HTTP port.
 */
@GrpcService
public class HealthService extends HealthGrpc.HealthImplBase {
  private static final HealthCheckResponse SERVING =
      HealthCheckResponse.newBuilder().setStatus(HealthCheckResponse.ServingStatus.SERVING).build();

  /** A status of the health protocol that Quarkus's older stubs do not have. */
  private static final int SERVICE_UNKNOWN = 3;

  private static final HealthCheckResponse UNKNOWN =
      HealthCheckResponse.newBuilder().setStatusValue(SERVICE_UNKNOWN).build();

  private final Set<StreamObserver<HealthCheckResponse>> watching = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
    if (request.getService().isEmpty()) {
      observer.onNext(SERVING);
      observer.onCompleted();
    } else {
      observer.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
    }
  }

  /** Sends a single response, because the status never changes while the server runs. */
  @Override
  public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
    ((ServerCallStreamObserver<HealthCheckResponse>) observer)
        .setOnCancelHandler(() -> watching.remove(observer));
    observer.onNext(request.getService().isEmpty() ? SERVING : UNKNOWN);
    watching.add(observer);
    if (stopped) {
      end(observer);
    }
  }

  /** Ends all watches, also those that begin later, so that their clients go to another node. */
  public void stop() {
    stopped = true;
    watching.forEach(this::end);
  }

  private void end(StreamObserver<HealthCheckResponse> observer) {
    if (watching.remove(observer)) {
      observer.onError(Statuses.of(ApiError.STOPPED).asRuntimeException());
    }
  }
}
