package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;
import static dev.kelvin.server.etcd.wire.RequestParser.parseWrite;

import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.etcd.stream.KeepAliveCall;
import dev.kelvin.server.etcd.stream.OpenStreams;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.Callers;
import dev.kelvin.server.etcd.wire.EventLoops;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.server.etcd.wire.Statuses;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Map;

/** The service {@code etcdserverpb.Lease}. */
public final class LeaseService {
  private final Node node;
  private final RequestHandler requests;
  private final LeaseRequests leases;
  private final ResponseEncoder answers;
  private final EventLoops eventLoops;
  private final OpenStreams open;
  private final Reservation unreadMemory;

  public LeaseService(
      Node node,
      RequestHandler requests,
      LeaseRequests leases,
      ResponseEncoder answers,
      EventLoops eventLoops,
      Reservation unreadMemory,
      OpenStreams open) {
    this.node = node;
    this.requests = requests;
    this.leases = leases;
    this.answers = answers;
    this.eventLoops = eventLoops;
    this.open = open;
    this.unreadMemory = unreadMemory;
  }

  public Map<String, Call.Method> methods() {
    return Map.of(
        "LeaseGrant",
        (in, call) -> leases.grant(parse(LeaseGrantRequest.parser(), in), call),
        "LeaseRevoke",
        (in, call) -> parseWrite(LeaseRevokeRequest.parser(), in, call, leases::revoke),
        "LeaseTimeToLive",
        (in, call) -> leases.timeToLive(parse(LeaseTimeToLiveRequest.parser(), in), call),
        "LeaseLeases",
        (in, call) -> leases.leases(parse(LeaseLeasesRequest.parser(), in), call));
  }

  public Map<String, ServerCallHandler<byte[], byte[]>> streams() {
    return Map.of("LeaseKeepAlive", this::keepAlive);
  }

  private ServerCall.Listener<byte[]> keepAlive(ServerCall<byte[], byte[]> call, Metadata headers) {
    boolean needsLeader = Call.requiresLeader(headers);
    var error = requests.admission().admit(needsLeader, false);
    if (error != null) {
      call.close(Statuses.of(error), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    var opened =
        new KeepAliveCall(
            call,
            unreadMemory,
            eventLoops.current(),
            node,
            leases,
            requests.access(),
            Callers.current(headers),
            answers);
    var unregister = OpenStreams.endOnDrain(opened);
    opened.begin(
        () -> {
          unregister.run();
          open.remove(opened);
        });
    open.add(opened, needsLeader);
    return opened;
  }
}
