package dev.kelvin.server.etcd;

import grpc.reflection.v1alpha.ServerReflectionGrpc;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.reflection.service.ReflectionServiceV1;
import io.quarkus.grpc.reflection.service.ReflectionServiceV1alpha;
import java.util.List;
import java.util.function.Supplier;

/**
 * Both versions of gRPC's reflection service. Each is built at its first call, because it parses
 * the descriptors of all services, which a start does not need.
 */
final class Reflection {
  private Reflection() {}

  static List<ServerServiceDefinition> of(List<ServerServiceDefinition> services) {
    return List.of(
        lazy(
            io.grpc.reflection.v1.ServerReflectionGrpc.getServerReflectionInfoMethod(),
            () -> new ReflectionServiceV1(services)),
        lazy(
            ServerReflectionGrpc.getServerReflectionInfoMethod(),
            () -> new ReflectionServiceV1alpha(services)));
  }

  private static <Q, A> ServerServiceDefinition lazy(
      MethodDescriptor<Q, A> method, Supplier<BindableService> service) {
    return ServerServiceDefinition.builder(method.getServiceName())
        .addMethod(method, new LazyHandler<>(service))
        .build();
  }

  private static final class LazyHandler<Q, A> implements ServerCallHandler<Q, A> {
    private final Supplier<BindableService> service;
    private ServerServiceDefinition bound;

    LazyHandler(Supplier<BindableService> service) {
      this.service = service;
    }

    // The service has only the call's method, so its handler has the call's types.
    @SuppressWarnings("unchecked")
    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, A> call, Metadata headers) {
      var method = bound().getMethods().iterator().next();
      return ((ServerCallHandler<Q, A>) method.getServerCallHandler()).startCall(call, headers);
    }

    private synchronized ServerServiceDefinition bound() {
      if (bound == null) {
        bound = service.get().bindService();
      }
      return bound;
    }
  }
}
