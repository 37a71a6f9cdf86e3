package dev.kelvin.api.rest;

import dev.kelvin.proto.console.ConsoleGrpc;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.history.HistoryGrpc;
import dev.kelvin.proto.tenant.TenantsGrpc;
import dev.kelvin.proto.v3electionpb.ElectionGrpc;
import dev.kelvin.proto.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;

/**
 * The paths of etcd's JSON gateway, as the annotations in etcd's .proto files name them. etcd has
 * no path for {@code KV.RangeStream}.
 */
final class GatewayMethods {
  private GatewayMethods() {}

  /** Whether calls can go on forever: streams, and those that wait for a lock or an election. */
  static boolean isEndless(MethodDescriptor<?, ?> method) {
    return !method.getType().serverSendsOneMessage()
        || method == LockGrpc.getLockMethod()
        || method == ElectionGrpc.getCampaignMethod();
  }

  /**
   * Returns the method that a path stands for, or null.
   *
   * @param path without the prefix {@code /v3/}
   */
  static MethodDescriptor<?, ?> find(String path) {
    return switch (path) {
      case "kv/range" -> KVGrpc.getRangeMethod();
      case "kv/put" -> KVGrpc.getPutMethod();
      case "kv/deleterange" -> KVGrpc.getDeleteRangeMethod();
      case "kv/txn" -> KVGrpc.getTxnMethod();
      case "kv/compaction" -> KVGrpc.getCompactMethod();
      case "watch" -> WatchGrpc.getWatchMethod();
      case "lease/grant" -> LeaseGrpc.getLeaseGrantMethod();
      case "lease/revoke", "kv/lease/revoke" -> LeaseGrpc.getLeaseRevokeMethod();
      case "lease/keepalive" -> LeaseGrpc.getLeaseKeepAliveMethod();
      case "lease/timetolive", "kv/lease/timetolive" -> LeaseGrpc.getLeaseTimeToLiveMethod();
      case "lease/leases", "kv/lease/leases" -> LeaseGrpc.getLeaseLeasesMethod();
      case "cluster/member/add" -> ClusterGrpc.getMemberAddMethod();
      case "cluster/member/remove" -> ClusterGrpc.getMemberRemoveMethod();
      case "cluster/member/update" -> ClusterGrpc.getMemberUpdateMethod();
      case "cluster/member/list" -> ClusterGrpc.getMemberListMethod();
      case "cluster/member/promote" -> ClusterGrpc.getMemberPromoteMethod();
      case "maintenance/alarm" -> MaintenanceGrpc.getAlarmMethod();
      case "maintenance/status" -> MaintenanceGrpc.getStatusMethod();
      case "maintenance/defragment" -> MaintenanceGrpc.getDefragmentMethod();
      case "maintenance/hash" -> MaintenanceGrpc.getHashMethod();
      case "maintenance/hashkv" -> MaintenanceGrpc.getHashKVMethod();
      case "maintenance/snapshot" -> MaintenanceGrpc.getSnapshotMethod();
      case "maintenance/transfer-leadership" -> MaintenanceGrpc.getMoveLeaderMethod();
      case "maintenance/downgrade" -> MaintenanceGrpc.getDowngradeMethod();
      case "auth/enable" -> AuthGrpc.getAuthEnableMethod();
      case "auth/disable" -> AuthGrpc.getAuthDisableMethod();
      case "auth/status" -> AuthGrpc.getAuthStatusMethod();
      case "auth/authenticate" -> AuthGrpc.getAuthenticateMethod();
      case "auth/user/add" -> AuthGrpc.getUserAddMethod();
      case "auth/user/get" -> AuthGrpc.getUserGetMethod();
      case "auth/user/list" -> AuthGrpc.getUserListMethod();
      case "auth/user/delete" -> AuthGrpc.getUserDeleteMethod();
      case "auth/user/changepw" -> AuthGrpc.getUserChangePasswordMethod();
      case "auth/user/grant" -> AuthGrpc.getUserGrantRoleMethod();
      case "auth/user/revoke" -> AuthGrpc.getUserRevokeRoleMethod();
      case "auth/role/add" -> AuthGrpc.getRoleAddMethod();
      case "auth/role/get" -> AuthGrpc.getRoleGetMethod();
      case "auth/role/list" -> AuthGrpc.getRoleListMethod();
      case "auth/role/delete" -> AuthGrpc.getRoleDeleteMethod();
      case "auth/role/grant" -> AuthGrpc.getRoleGrantPermissionMethod();
      case "auth/role/revoke" -> AuthGrpc.getRoleRevokePermissionMethod();
      case "lock/lock" -> LockGrpc.getLockMethod();
      case "lock/unlock" -> LockGrpc.getUnlockMethod();
      case "election/campaign" -> ElectionGrpc.getCampaignMethod();
      case "election/proclaim" -> ElectionGrpc.getProclaimMethod();
      case "election/leader" -> ElectionGrpc.getLeaderMethod();
      case "election/observe" -> ElectionGrpc.getObserveMethod();
      case "election/resign" -> ElectionGrpc.getResignMethod();
      // Kelvin's own, for the console.
      case "history/versions" -> HistoryGrpc.getVersionsMethod();
      case "history/revision" -> HistoryGrpc.getRevisionAtMethod();
      case "console/top" -> ConsoleGrpc.getTopMethod();
      case "console/overview" -> ConsoleGrpc.getOverviewMethod();
      case "console/decode" -> ConsoleGrpc.getDecodeMethod();
      case "console/folder" -> ConsoleGrpc.getFolderMethod();
      case "console/changed" -> ConsoleGrpc.getChangedMethod();
      case "console/usage" -> ConsoleGrpc.getUsageMethod();
      case "console/leases" -> ConsoleGrpc.getLeasesMethod();
      case "tenant/list" -> TenantsGrpc.getListMethod();
      default -> null;
    };
  }
}
