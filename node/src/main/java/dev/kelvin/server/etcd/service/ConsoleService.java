package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import dev.kelvin.proto.console.ChangedRequest;
import dev.kelvin.proto.console.ConsoleGrpc;
import dev.kelvin.proto.console.DecodeRequest;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.LeasePageRequest;
import dev.kelvin.proto.console.OverviewRequest;
import dev.kelvin.proto.console.TopRequest;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.server.ConsoleRequests;
import dev.kelvin.server.DecodeRequests;
import dev.kelvin.server.TopRequests;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The service {@code kelvin.console.v1.Console}. */
@GrpcService
@NullMarked
final class ConsoleService implements BindableService {
  private final ServiceContext context;

  ConsoleService(ServiceContext context) {
    this.context = context;
  }

  @Override
  public ServerServiceDefinition bindService() {
    var console = new ConsoleRequests(context.node, context.requests);
    var objects = new DecodeRequests(context.requests);
    var top = new TopRequests(context.node, context.requests);
    return context.bind(
        ConsoleGrpc.getServiceDescriptor(),
        Map.of(
            "Top",
            (in, call) -> top.top(parse(TopRequest.parser(), in), call),
            "Decode",
            (in, call) -> objects.decode(parse(DecodeRequest.parser(), in), call),
            "Overview",
            (in, call) -> console.overview(parse(OverviewRequest.parser(), in), call),
            "Folder",
            (in, call) -> console.folder(parse(FolderRequest.parser(), in), call),
            "Changed",
            (in, call) -> console.changed(parse(ChangedRequest.parser(), in), call),
            "Usage",
            (in, call) -> console.usage(parse(UsageRequest.parser(), in), call),
            "Leases",
            (in, call) -> console.leases(parse(LeasePageRequest.parser(), in), call)),
        Map.of());
  }
}
