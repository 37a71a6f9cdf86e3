package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import dev.kelvin.proto.undo.UndoGrpc;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.server.UndoRequests;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The service {@code kelvin.undo.v1.Undo}. */
@GrpcService
@NullMarked
final class UndoService implements BindableService {
  private final ServiceContext context;

  UndoService(ServiceContext context) {
    this.context = context;
  }

  @Override
  public ServerServiceDefinition bindService() {
    var undo = new UndoRequests(context.node, context.requests);
    return context.bind(
        UndoGrpc.getServiceDescriptor(),
        Map.of("Step", (in, call) -> undo.step(parse(UndoRequest.parser(), in), call)),
        Map.of());
  }
}
