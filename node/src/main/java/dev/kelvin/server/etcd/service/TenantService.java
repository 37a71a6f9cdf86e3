package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.proto.tenant.TenantListRequest;
import dev.kelvin.proto.tenant.TenantsGrpc;
import dev.kelvin.server.TenantRequests;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The service {@code kelvin.tenant.v1.Tenants}. */
@GrpcService
@NullMarked
final class TenantService implements BindableService {
  private final ServiceContext context;

  TenantService(ServiceContext context) {
    this.context = context;
  }

  @Override
  public ServerServiceDefinition bindService() {
    var tenants = new TenantRequests(context.node, context.requests);
    return context.bind(
        TenantsGrpc.getServiceDescriptor(),
        Map.of(
            "Add",
                (in, call) ->
                    tenants.change(
                        TenantCommand.newBuilder().setAdd(parse(Tenant.parser(), in)), call),
            "Set",
                (in, call) ->
                    tenants.change(
                        TenantCommand.newBuilder().setSet(parse(Tenant.parser(), in)), call),
            "Remove",
                (in, call) ->
                    tenants.change(
                        TenantCommand.newBuilder().setRemove(parse(Tenant.parser(), in)), call),
            "List", (in, call) -> tenants.list(parse(TenantListRequest.parser(), in), call)),
        Map.of());
  }
}
