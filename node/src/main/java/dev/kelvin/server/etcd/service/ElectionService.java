package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.ElectionGrpc;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.ProclaimRequest;
import dev.kelvin.proto.v3electionpb.ResignRequest;
import dev.kelvin.server.etcd.stream.ObserveCall;
import dev.kelvin.server.etcd.stream.ServerStreamCall;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.lock.ElectionRequests;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;

/** The service {@code v3electionpb.Election}. */
@GrpcService
final class ElectionService implements BindableService {
  private final ServiceContext context;
  private final ElectionRequests elections;

  ElectionService(ServiceContext context) {
    this.context = context;
    elections = new ElectionRequests(context.lockWaiters, context.requests);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return context.bind(
        ElectionGrpc.getServiceDescriptor(), methods(), Map.of("Observe", this::observe));
  }

  private Map<String, Call.Method> methods() {
    return Map.of(
        "Campaign",
        (in, call) -> elections.campaign(parse(CampaignRequest.parser(), in), call),
        "Proclaim",
        (in, call) -> elections.proclaim(parse(ProclaimRequest.parser(), in), call),
        "Leader",
        (in, call) -> elections.leader(parse(LeaderRequest.parser(), in), call),
        "Resign",
        (in, call) -> elections.resign(parse(ResignRequest.parser(), in), call));
  }

  private ServerCall.Listener<byte[]> observe(ServerCall<byte[], byte[]> call, Metadata headers) {
    return ServerStreamCall.open(
        call,
        headers,
        elections::refusal,
        context.openStreams,
        () -> new ObserveCall(call, context.eventLoops.current(), elections, context.openStreams));
  }
}
