package dev.kelvin.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.proto.etcdserverpb.AlarmMember;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kelvin.proto.etcdserverpb.AlarmType;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.DefragmentRequest;
import dev.kelvin.proto.etcdserverpb.DowngradeRequest;
import dev.kelvin.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.HashRequest;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.server.FakeNode;
import io.grpc.Status;
import io.quarkus.test.junit.QuarkusTest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** etcdserverpb.Maintenance and etcdserverpb.Cluster on an open port. */
@QuarkusTest
class MaintenanceServiceTest extends ServerTestBase {
  @Test
  void membersStatusAndHashAreReported() {
    var members =
        ClusterGrpc.newBlockingStub(channel)
            .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
    assertEquals(FakeNode.MEMBER, members.getMembers(0).getID());
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    var status = maintenance.status(StatusRequest.getDefaultInstance());
    assertEquals("3.6.7", status.getVersion());
    assertEquals(FakeNode.MEMBER, status.getLeader());
    assertEquals(4096, status.getDbSize());
    assertEquals(0, maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsCount());
    assertEquals(42, maintenance.hashKV(HashKVRequest.getDefaultInstance()).getHash());
  }

  @Test
  void alarmsAreRaisedShownAndDisarmed() {
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    var alarm =
        AlarmMember.newBuilder().setMemberID(FakeNode.MEMBER).setAlarm(AlarmType.NOSPACE).build();
    var request =
        AlarmRequest.newBuilder().setMemberID(FakeNode.MEMBER).setAlarm(AlarmType.NOSPACE);
    var raised = maintenance.alarm(request.setAction(AlarmAction.ACTIVATE).build());
    assertEquals(List.of(alarm), raised.getAlarmsList());
    assertEquals(FakeNode.MEMBER, raised.getHeader().getMemberId());
    var all = maintenance.alarm(AlarmRequest.getDefaultInstance());
    assertEquals(List.of(alarm), all.getAlarmsList());
    assertEquals(FakeNode.MEMBER, all.getHeader().getMemberId());
    var others = AlarmRequest.newBuilder().setAlarm(AlarmType.CORRUPT).build();
    assertEquals(0, maintenance.alarm(others).getAlarmsCount());
    assertEquals(
        List.of("memberID:18364758544493064720 alarm:NOSPACE"),
        maintenance.status(StatusRequest.getDefaultInstance()).getErrorsList());
    maintenance.alarm(request.setAction(AlarmAction.DEACTIVATE).build());
    assertEquals(0, maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsCount());
  }

  @Test
  void onlyAVoterDefragments() {
    int before = fake.defragmentations;
    MaintenanceGrpc.newBlockingStub(channel).defragment(DefragmentRequest.getDefaultInstance());
    assertEquals(before + 1, fake.defragmentations);
    fake.state = NodeState.LEARNER;
    assertRefused(
        Status.Code.FAILED_PRECONDITION,
        "etcdserver: rpc not supported for learner",
        () ->
            MaintenanceGrpc.newBlockingStub(channel)
                .defragment(DefragmentRequest.getDefaultInstance()));
    assertEquals(before + 1, fake.defragmentations);
  }

  @Test
  void aTransferThatFailsHasTheCodeOfEtcd() {
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    var request = MoveLeaderRequest.newBuilder().setTargetID(7).build();
    fake.transferred = Optional.of(ApiError.STOPPED);
    assertRefused(
        Status.Code.UNAVAILABLE,
        "etcdserver: request timed out",
        () -> maintenance.moveLeader(request));
    fake.transferred = Optional.of(ApiError.BAD_TRANSFEREE);
    assertRefused(
        Status.Code.FAILED_PRECONDITION,
        "etcdserver: bad leader transferee",
        () -> maintenance.moveLeader(request));
    fake.transferred = Optional.of(ApiError.TRANSFER_TIMEOUT);
    assertRefused(
        Status.Code.UNKNOWN,
        "etcdserver: request timed out, leader transfer took too long",
        () -> maintenance.moveLeader(request));
  }

  @Test
  void theHashOfEverythingHasTheFullHeader() {
    var hash = MaintenanceGrpc.newBlockingStub(channel).hash(HashRequest.getDefaultInstance());
    assertEquals(43, hash.getHash());
    assertEquals(FakeNode.CLUSTER, hash.getHeader().getClusterId());
    assertEquals(FakeNode.TERM, hash.getHeader().getRaftTerm());
  }

  @ParameterizedTest
  @CsvSource({
    "3.5, etcdserver: invalid downgrade target version",
    "3.5.4, etcdserver: invalid downgrade target version",
    "3.6, etcdserver: invalid downgrade target version",
    "4.0, etcdserver: invalid downgrade target version",
    "'', etcdserver: wrong downgrade target version format",
    "3, etcdserver: wrong downgrade target version format",
    "v3.5, etcdserver: wrong downgrade target version format",
    "abc, etcdserver: wrong downgrade target version format"
  })
  void everyDowngradeIsRefused(String version, String text) {
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    for (var action : List.of(DowngradeAction.VALIDATE, DowngradeAction.ENABLE)) {
      var request = DowngradeRequest.newBuilder().setAction(action).setVersion(version).build();
      assertRefused(Status.Code.INVALID_ARGUMENT, text, () -> maintenance.downgrade(request));
    }
  }

  @Test
  void aDowngradeIsCancelledWhetherThereIsOneOrNot() {
    var maintenance = MaintenanceGrpc.newBlockingStub(channel);
    var request = DowngradeRequest.newBuilder().setAction(DowngradeAction.CANCEL);
    assertEquals("3.6", maintenance.downgrade(request.build()).getVersion());
    assertRefused(
        Status.Code.UNKNOWN,
        "etcdserver: unknown method",
        () -> maintenance.downgrade(request.setActionValue(9).build()));
  }

  @Test
  void aSnapshotThatCannotBeMadeEndsItsStream() {
    assertRefused(
        Status.Code.INTERNAL,
        "kelvin: internal error, see the node's log",
        () ->
            MaintenanceGrpc.newBlockingStub(channel)
                .snapshot(SnapshotRequest.getDefaultInstance())
                .next());
  }
}
