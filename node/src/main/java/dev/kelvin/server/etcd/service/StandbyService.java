package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyGrpc;
import dev.kelvin.proto.standby.StandbyStatusRequest;
import dev.kelvin.server.StandbyRequests;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The service {@code kelvin.standby.v1.Standby}. */
@GrpcService
@NullMarked
final class StandbyService implements BindableService {
  private final ServiceContext context;

  StandbyService(ServiceContext context) {
    this.context = context;
  }

  @Override
  public ServerServiceDefinition bindService() {
    var standby = new StandbyRequests(context.node, context.requests);
    return context.bind(
        StandbyGrpc.getServiceDescriptor(),
        Map.of(
            "Status",
            (in, call) -> standby.status(parse(StandbyStatusRequest.parser(), in), call),
            "Demote",
            (in, call) -> standby.demote(parse(Demotion.parser(), in), call),
            "Promote",
            (in, call) -> standby.promote(parse(Promotion.parser(), in), call),
            "Fence",
            (in, call) -> standby.fence(parse(Failover.parser(), in), call),
            "Bind",
            (in, call) -> standby.bind(parse(PrimaryRecord.parser(), in), call),
            "Replay",
            standby::replay,
            "Install",
            (in, call) -> standby.install(parse(InstallRequest.parser(), in), call),
            "Report",
            (in, call) -> standby.report(parse(Progress.parser(), in), call)),
        Map.of());
  }
}
