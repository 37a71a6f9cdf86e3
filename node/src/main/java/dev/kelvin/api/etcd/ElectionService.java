package dev.kelvin.api.etcd;

import static dev.kelvin.api.etcd.RequestParser.parse;

import dev.kelvin.api.ElectionRequests;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.ProclaimRequest;
import dev.kelvin.proto.v3electionpb.ResignRequest;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Map;

/** The service {@code v3electionpb.Election}. */
final class ElectionService {
  private final ElectionRequests elections;
  private final EventLoops eventLoops;
  private final OpenStreams open;

  ElectionService(ElectionRequests elections, EventLoops eventLoops, OpenStreams open) {
    this.elections = elections;
    this.eventLoops = eventLoops;
    this.open = open;
  }

  Map<String, Call.Method> methods() {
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

  Map<String, ServerCallHandler<byte[], byte[]>> streams() {
    return Map.of("Observe", this::observe);
  }

  private ServerCall.Listener<byte[]> observe(ServerCall<byte[], byte[]> call, Metadata headers) {
    return ServerStreamCall.open(
        call,
        headers,
        elections::refusal,
        open,
        () -> new ObserveCall(call, eventLoops.current(), elections, open));
  }
}
