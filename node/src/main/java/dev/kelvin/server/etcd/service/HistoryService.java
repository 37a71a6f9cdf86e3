package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.DigestRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.HistoryGrpc;
import dev.kelvin.proto.history.HistoryStatusRequest;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.RevisionAtRequest;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.server.HistoryRequests;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The service {@code kelvin.history.v1.History}. */
@GrpcService
@NullMarked
final class HistoryService implements BindableService {
  private final ServiceContext context;
  private final SnapshotService snapshots;

  HistoryService(ServiceContext context, SnapshotService snapshots) {
    this.context = context;
    this.snapshots = snapshots;
  }

  @Override
  public ServerServiceDefinition bindService() {
    var history = new HistoryRequests(context.node, context.requests);
    return context.bind(
        HistoryGrpc.getServiceDescriptor(),
        Map.of(
            "Status",
            (in, call) -> history.status(parse(HistoryStatusRequest.parser(), in), call),
            "RevisionAt",
            (in, call) -> history.revisionAt(parse(RevisionAtRequest.parser(), in), call),
            "Versions",
            (in, call) -> history.versions(parse(VersionsRequest.parser(), in), call),
            "Events",
            (in, call) -> history.events(parse(EventsRequest.parser(), in), call),
            "Hold",
            (in, call) -> history.hold(parse(HoldRequest.parser(), in), call),
            "Digest",
            (in, call) -> history.digest(parse(DigestRequest.parser(), in), call),
            "Changes",
            (in, call) -> history.changes(parse(ChangesRequest.parser(), in), call)),
        snapshots.nativeStreams());
  }
}
