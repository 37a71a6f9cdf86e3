package dev.kelvin.differential;

import com.google.protobuf.Message;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.v3electionpb.ElectionGrpc;
import dev.kelvin.proto.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;

/** The calls of etcd's API, with types that programs need not know. */
enum Rpc {
  RANGE(KVGrpc.getRangeMethod(), "/v3/kv/range", "/v3beta/kv/range"),
  RANGE_STREAM(KVGrpc.getRangeStreamMethod()),
  PUT(KVGrpc.getPutMethod(), "/v3/kv/put"),
  DELETE_RANGE(KVGrpc.getDeleteRangeMethod(), "/v3/kv/deleterange"),
  TXN(KVGrpc.getTxnMethod(), "/v3/kv/txn"),
  COMPACT(KVGrpc.getCompactMethod(), "/v3/kv/compaction"),
  WATCH(WatchGrpc.getWatchMethod(), "/v3/watch"),
  LEASE_GRANT(LeaseGrpc.getLeaseGrantMethod(), "/v3/lease/grant"),
  LEASE_REVOKE(LeaseGrpc.getLeaseRevokeMethod(), "/v3/lease/revoke", "/v3/kv/lease/revoke"),
  LEASE_KEEP_ALIVE(LeaseGrpc.getLeaseKeepAliveMethod(), "/v3/lease/keepalive"),
  LEASE_TIME_TO_LIVE(
      LeaseGrpc.getLeaseTimeToLiveMethod(), "/v3/lease/timetolive", "/v3/kv/lease/timetolive"),
  LEASE_LEASES(LeaseGrpc.getLeaseLeasesMethod(), "/v3/lease/leases", "/v3/kv/lease/leases"),
  MEMBER_ADD(ClusterGrpc.getMemberAddMethod(), "/v3/cluster/member/add"),
  MEMBER_REMOVE(ClusterGrpc.getMemberRemoveMethod(), "/v3/cluster/member/remove"),
  MEMBER_UPDATE(ClusterGrpc.getMemberUpdateMethod(), "/v3/cluster/member/update"),
  MEMBER_LIST(ClusterGrpc.getMemberListMethod(), "/v3/cluster/member/list"),
  MEMBER_PROMOTE(ClusterGrpc.getMemberPromoteMethod(), "/v3/cluster/member/promote"),
  ALARM(MaintenanceGrpc.getAlarmMethod(), "/v3/maintenance/alarm"),
  STATUS(MaintenanceGrpc.getStatusMethod(), "/v3/maintenance/status"),
  DEFRAGMENT(MaintenanceGrpc.getDefragmentMethod(), "/v3/maintenance/defragment"),
  HASH(MaintenanceGrpc.getHashMethod(), "/v3/maintenance/hash"),
  HASH_KV(MaintenanceGrpc.getHashKVMethod(), "/v3/maintenance/hashkv"),
  SNAPSHOT(MaintenanceGrpc.getSnapshotMethod(), "/v3/maintenance/snapshot"),
  MOVE_LEADER(MaintenanceGrpc.getMoveLeaderMethod(), "/v3/maintenance/transfer-leadership"),
  DOWNGRADE(MaintenanceGrpc.getDowngradeMethod(), "/v3/maintenance/downgrade"),
  AUTH_ENABLE(AuthGrpc.getAuthEnableMethod(), "/v3/auth/enable"),
  AUTH_DISABLE(AuthGrpc.getAuthDisableMethod(), "/v3/auth/disable"),
  AUTH_STATUS(AuthGrpc.getAuthStatusMethod(), "/v3/auth/status"),
  AUTHENTICATE(AuthGrpc.getAuthenticateMethod(), "/v3/auth/authenticate"),
  USER_ADD(AuthGrpc.getUserAddMethod(), "/v3/auth/user/add"),
  USER_GET(AuthGrpc.getUserGetMethod(), "/v3/auth/user/get"),
  USER_LIST(AuthGrpc.getUserListMethod(), "/v3/auth/user/list"),
  USER_DELETE(AuthGrpc.getUserDeleteMethod(), "/v3/auth/user/delete"),
  USER_CHANGE_PASSWORD(AuthGrpc.getUserChangePasswordMethod(), "/v3/auth/user/changepw"),
  USER_GRANT_ROLE(AuthGrpc.getUserGrantRoleMethod(), "/v3/auth/user/grant"),
  USER_REVOKE_ROLE(AuthGrpc.getUserRevokeRoleMethod(), "/v3/auth/user/revoke"),
  ROLE_ADD(AuthGrpc.getRoleAddMethod(), "/v3/auth/role/add"),
  ROLE_GET(AuthGrpc.getRoleGetMethod(), "/v3/auth/role/get"),
  ROLE_LIST(AuthGrpc.getRoleListMethod(), "/v3/auth/role/list"),
  ROLE_DELETE(AuthGrpc.getRoleDeleteMethod(), "/v3/auth/role/delete"),
  ROLE_GRANT_PERMISSION(AuthGrpc.getRoleGrantPermissionMethod(), "/v3/auth/role/grant"),
  ROLE_REVOKE_PERMISSION(AuthGrpc.getRoleRevokePermissionMethod(), "/v3/auth/role/revoke"),
  LOCK(LockGrpc.getLockMethod(), "/v3/lock/lock"),
  UNLOCK(LockGrpc.getUnlockMethod(), "/v3/lock/unlock"),
  CAMPAIGN(ElectionGrpc.getCampaignMethod(), "/v3/election/campaign"),
  PROCLAIM(ElectionGrpc.getProclaimMethod(), "/v3/election/proclaim"),
  LEADER(ElectionGrpc.getLeaderMethod(), "/v3/election/leader"),
  OBSERVE(ElectionGrpc.getObserveMethod(), "/v3/election/observe"),
  RESIGN(ElectionGrpc.getResignMethod(), "/v3/election/resign");

  final MethodDescriptor<Message, Message> method;

  /** Its paths on the JSON gateway. */
  final String[] paths;

  /** Service and method, as in etcd's documentation. */
  final String title;

  /** An empty request. */
  final Message request;

  /** An empty response. */
  final Message response;

  @SuppressWarnings("unchecked")
  Rpc(MethodDescriptor<? extends Message, ? extends Message> method, String... paths) {
    this.method = (MethodDescriptor<Message, Message>) method;
    this.paths = paths;
    title = method.getFullMethodName().replaceFirst("^\\w+\\.", "");
    request = empty(this.method.getRequestMarshaller());
    response = empty(this.method.getResponseMarshaller());
  }

  private static Message empty(MethodDescriptor.Marshaller<Message> marshaller) {
    return ((MethodDescriptor.PrototypeMarshaller<Message>) marshaller).getMessagePrototype();
  }

  /** Whether it is about users and roles, or a login. */
  boolean isAboutUsers() {
    return title.startsWith("Auth/");
  }
}
