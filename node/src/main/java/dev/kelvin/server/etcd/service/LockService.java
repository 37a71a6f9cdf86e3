package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import dev.kelvin.proto.v3lockpb.LockGrpc;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.UnlockRequest;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.lock.LockRequests;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;

/** The service {@code v3lockpb.Lock}. */
@GrpcService
final class LockService implements BindableService {
  private final ServiceContext context;
  private final LockRequests locks;

  LockService(ServiceContext context) {
    this.context = context;
    locks = new LockRequests(context.lockWaiters, context.requests);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return context.bind(LockGrpc.getServiceDescriptor(), methods(), Map.of());
  }

  private Map<String, Call.Method> methods() {
    return Map.of(
        "Lock",
        (in, call) -> locks.lock(parse(LockRequest.parser(), in), call),
        "Unlock",
        (in, call) -> locks.unlock(parse(UnlockRequest.parser(), in), call));
  }
}
