package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import dev.kelvin.proto.migration.MigrationGrpc;
import dev.kelvin.proto.migration.MigrationStatusRequest;
import dev.kelvin.server.MigrationRequests;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The service {@code kelvin.migration.v1.Migration}. */
@GrpcService
@NullMarked
final class MigrationService implements BindableService {
  private final ServiceContext context;

  MigrationService(ServiceContext context) {
    this.context = context;
  }

  @Override
  public ServerServiceDefinition bindService() {
    var migration = new MigrationRequests(context.node, context.requests);
    return context.bind(
        MigrationGrpc.getServiceDescriptor(),
        Map.of(
            "Status",
            (in, call) -> migration.status(parse(MigrationStatusRequest.parser(), in), call),
            "Replay",
            migration::replay),
        Map.of());
  }
}
