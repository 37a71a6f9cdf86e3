package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;
import static dev.kelvin.server.etcd.wire.RequestParser.parseWrite;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.DefragmentRequest;
import dev.kelvin.proto.etcdserverpb.DefragmentResponse;
import dev.kelvin.proto.etcdserverpb.DowngradeInfo;
import dev.kelvin.proto.etcdserverpb.DowngradeRequest;
import dev.kelvin.proto.etcdserverpb.DowngradeResponse;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.HashRequest;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.proto.etcdserverpb.MoveLeaderResponse;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.StatusResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.EtcdVersion;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.store.model.Outcome;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The service {@code etcdserverpb.Maintenance}: snapshots, status, alarms, hashes, defragmentation
 * and leadership transfer.
 */
@GrpcService
final class MaintenanceService implements BindableService {
  /** Two numbers, or a semantic version. */
  private static final Pattern VERSION =
      Pattern.compile("\\d+\\.\\d+(\\.\\d+(-[0-9A-Za-z.-]+)?(\\+[0-9A-Za-z.-]+)?)?");

  private final ServiceContext context;
  private final Node node;
  private final RequestHandler requests;
  private final ResponseEncoder answers;
  private final SnapshotService snapshots;

  MaintenanceService(ServiceContext context, SnapshotService snapshots) {
    this.context = context;
    node = context.node;
    requests = context.requests;
    answers = context.answers;
    this.snapshots = snapshots;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return context.bind(MaintenanceGrpc.getServiceDescriptor(), methods(), snapshots.streams());
  }

  private Map<String, Call.Method> methods() {
    return Map.of(
        "Status",
        (in, call) ->
            carryOut(parse(StatusRequest.parser(), in), call, true, () -> call.done(status())),
        "Alarm",
        (in, call) -> parseWrite(AlarmRequest.parser(), in, call, requests.writes()::alarm),
        "Defragment",
        (in, call) ->
            carryOut(parse(DefragmentRequest.parser(), in), call, false, () -> defragment(call)),
        "Downgrade",
        (in, call) -> {
          var request = parse(DowngradeRequest.parser(), in);
          carryOut(request, call, false, () -> downgrade(request, call));
        },
        "Hash",
        (in, call) -> requests.reads().hash(parse(HashRequest.parser(), in), call),
        "HashKV",
        (in, call) -> requests.reads().hash(parse(HashKVRequest.parser(), in), call),
        "MoveLeader",
        (in, call) -> {
          var request = parse(MoveLeaderRequest.parser(), in);
          carryOut(request, call, false, () -> moveLeader(request, call));
        });
  }

  private void carryOut(
      MessageLite request, Exchange exchange, boolean learnerToo, Runnable action) {
    var error = requests.admission().admit(exchange, learnerToo);
    if (error != null) {
      exchange.refuse(error);
    } else {
      requests.admission().require(request, exchange, action);
    }
  }

  /** As in etcd, there is no time limit, and the work goes on if the client gives up. */
  private void defragment(Exchange exchange) {
    var done = new Outcome.Done(DefragmentResponse.getDefaultInstance());
    node.defragment()
        .thenAcceptAsync(
            failure -> failure.ifPresentOrElse(exchange::refuse, () -> exchange.done(done)),
            exchange.executor());
  }

  /**
   * A cluster has no other version of etcd to downgrade to, and Kelvin itself is rolled back
   * without this request. So every target version is refused as invalid. As in etcd, canceling is
   * answered without an error, although there is nothing to cancel.
   */
  private void downgrade(DowngradeRequest request, Exchange exchange) {
    var error =
        switch (request.getAction()) {
          case VALIDATE, ENABLE ->
              VERSION.matcher(request.getVersion()).matches()
                  ? ApiError.INVALID_DOWNGRADE_TARGET
                  : ApiError.WRONG_DOWNGRADE_FORMAT;
          case CANCEL -> null;
          case UNRECOGNIZED -> ApiError.UNKNOWN_METHOD;
        };
    if (error != null) {
      exchange.refuse(error);
      return;
    }
    exchange.done(
        new Outcome.Done(
            DowngradeResponse.newBuilder()
                .setHeader(answers.header(node.member().orElseThrow().reader().revision()))
                .setVersion(EtcdVersion.CLUSTER_MINOR)
                .build()));
  }

  /** As in etcd, only the leader carries this out. Other members refuse it. */
  private void moveLeader(MoveLeaderRequest request, Exchange exchange) {
    if (node.member().orElseThrow().replica().status().leader() != node.memberId()) {
      exchange.refuse(ApiError.NOT_LEADER);
      return;
    }
    if (request.getTargetID() == 0) {
      exchange.refuse(ApiError.BAD_TRANSFEREE);
      return;
    }
    node.changes()
        .transfer(
            request.getTargetID(),
            refusal -> exchange.executor().execute(() -> moved(refusal, exchange)));
  }

  private void moved(Optional<ApiError> refusal, Exchange exchange) {
    if (refusal.isPresent()) {
      // A node that stops during the transfer does not know whether the other member leads.
      boolean unknown = refusal.get().equals(ApiError.STOPPED);
      exchange.refuse(unknown ? ApiError.TIMEOUT : refusal.get());
    } else {
      // As in etcd, the response is empty and has no header.
      exchange.done(new Outcome.Done(MoveLeaderResponse.getDefaultInstance()));
    }
  }

  private Outcome status() {
    var member = node.member().orElseThrow();
    var raft = member.replica().status();
    var reader = member.reader();
    var response =
        StatusResponse.newBuilder()
            .setHeader(answers.header(reader.revision()))
            .setVersion(EtcdVersion.SERVER)
            .setStorageVersion(EtcdVersion.STORAGE)
            .setDbSize(reader.sizeOnDisk())
            .setDbSizeInUse(reader.sizeInUse())
            .setDbSizeQuota(requests.limits().quotaBytes())
            .setLeader(raft.leader())
            .setRaftIndex(raft.commit())
            .setRaftAppliedIndex(raft.applied())
            .setRaftTerm(raft.term())
            .setIsLearner(node.state() == NodeState.LEARNER)
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
    if (raft.leader() == 0) {
      response.addErrors(ApiError.NO_LEADER.text());
    }
    var disk = member.replica().diskTrouble();
    if (disk.full()) {
      response.addErrors(ApiError.DISK_FULL.text());
    }
    if (disk.hangs()) {
      response.addErrors(ApiError.DISK_HANGS.text());
    }
    reader.alarms().forEach(alarm -> response.addErrors(alarm.toString()));
    return new Outcome.Done(response.build());
  }
}
