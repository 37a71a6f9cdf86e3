package dev.kelvin.server.rest;

import static java.util.Map.entry;

import dev.kelvin.proto.console.ConsoleGrpc;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.history.HistoryGrpc;
import dev.kelvin.proto.tenant.TenantsGrpc;
import dev.kelvin.proto.undo.UndoGrpc;
import dev.kelvin.proto.v3electionpb.ElectionGrpc;
import dev.kelvin.proto.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;
import java.util.Map;

/**
 * The paths of etcd's JSON gateway, as the annotations in etcd's .proto files name them. etcd has
 * no path for {@code KV.RangeStream}.
 */
public final class GatewayMethods {
  /** By the path after {@code /v3/}. */
  public static final Map<String, MethodDescriptor<?, ?>> BY_PATH =
      Map.<String, MethodDescriptor<?, ?>>ofEntries(
          entry("kv/range", KVGrpc.getRangeMethod()),
          entry("kv/put", KVGrpc.getPutMethod()),
          entry("kv/deleterange", KVGrpc.getDeleteRangeMethod()),
          entry("kv/txn", KVGrpc.getTxnMethod()),
          entry("kv/compaction", KVGrpc.getCompactMethod()),
          entry("watch", WatchGrpc.getWatchMethod()),
          entry("lease/grant", LeaseGrpc.getLeaseGrantMethod()),
          entry("lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
          entry("kv/lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
          entry("lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod()),
          entry("lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
          entry("kv/lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
          entry("lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
          entry("kv/lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
          entry("cluster/member/add", ClusterGrpc.getMemberAddMethod()),
          entry("cluster/member/remove", ClusterGrpc.getMemberRemoveMethod()),
          entry("cluster/member/update", ClusterGrpc.getMemberUpdateMethod()),
          entry("cluster/member/list", ClusterGrpc.getMemberListMethod()),
          entry("cluster/member/promote", ClusterGrpc.getMemberPromoteMethod()),
          entry("maintenance/alarm", MaintenanceGrpc.getAlarmMethod()),
          entry("maintenance/status", MaintenanceGrpc.getStatusMethod()),
          entry("maintenance/defragment", MaintenanceGrpc.getDefragmentMethod()),
          entry("maintenance/hash", MaintenanceGrpc.getHashMethod()),
          entry("maintenance/hashkv", MaintenanceGrpc.getHashKVMethod()),
          entry("maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod()),
          entry("maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod()),
          entry("maintenance/downgrade", MaintenanceGrpc.getDowngradeMethod()),
          entry("auth/enable", AuthGrpc.getAuthEnableMethod()),
          entry("auth/disable", AuthGrpc.getAuthDisableMethod()),
          entry("auth/status", AuthGrpc.getAuthStatusMethod()),
          entry("auth/authenticate", AuthGrpc.getAuthenticateMethod()),
          entry("auth/user/add", AuthGrpc.getUserAddMethod()),
          entry("auth/user/get", AuthGrpc.getUserGetMethod()),
          entry("auth/user/list", AuthGrpc.getUserListMethod()),
          entry("auth/user/delete", AuthGrpc.getUserDeleteMethod()),
          entry("auth/user/changepw", AuthGrpc.getUserChangePasswordMethod()),
          entry("auth/user/grant", AuthGrpc.getUserGrantRoleMethod()),
          entry("auth/user/revoke", AuthGrpc.getUserRevokeRoleMethod()),
          entry("auth/role/add", AuthGrpc.getRoleAddMethod()),
          entry("auth/role/get", AuthGrpc.getRoleGetMethod()),
          entry("auth/role/list", AuthGrpc.getRoleListMethod()),
          entry("auth/role/delete", AuthGrpc.getRoleDeleteMethod()),
          entry("auth/role/grant", AuthGrpc.getRoleGrantPermissionMethod()),
          entry("auth/role/revoke", AuthGrpc.getRoleRevokePermissionMethod()),
          entry("lock/lock", LockGrpc.getLockMethod()),
          entry("lock/unlock", LockGrpc.getUnlockMethod()),
          entry("election/campaign", ElectionGrpc.getCampaignMethod()),
          entry("election/proclaim", ElectionGrpc.getProclaimMethod()),
          entry("election/leader", ElectionGrpc.getLeaderMethod()),
          entry("election/observe", ElectionGrpc.getObserveMethod()),
          entry("election/resign", ElectionGrpc.getResignMethod()),
          // Kelvin's own, for the console.
          entry("history/versions", HistoryGrpc.getVersionsMethod()),
          entry("history/revision", HistoryGrpc.getRevisionAtMethod()),
          entry("undo/step", UndoGrpc.getStepMethod()),
          entry("console/top", ConsoleGrpc.getTopMethod()),
          entry("console/overview", ConsoleGrpc.getOverviewMethod()),
          entry("console/decode", ConsoleGrpc.getDecodeMethod()),
          entry("console/folder", ConsoleGrpc.getFolderMethod()),
          entry("console/changed", ConsoleGrpc.getChangedMethod()),
          entry("console/usage", ConsoleGrpc.getUsageMethod()),
          entry("console/leases", ConsoleGrpc.getLeasesMethod()),
          entry("tenant/list", TenantsGrpc.getListMethod()));

  private GatewayMethods() {}

  /** Whether calls can go on forever: streams, and those that wait for a lock or an election. */
  static boolean isEndless(MethodDescriptor<?, ?> method) {
    return !method.getType().serverSendsOneMessage()
        || method == LockGrpc.getLockMethod()
        || method == ElectionGrpc.getCampaignMethod();
  }
}
