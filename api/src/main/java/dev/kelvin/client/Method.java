package dev.kelvin.client;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthDisableResponse;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleListRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleListResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionResponse;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleResponse;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateResponse;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.CompactionResponse;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantResponse;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesResponse;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberAddResponse;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MemberListResponse;
import dev.kelvin.proto.etcdserverpb.MemberPromoteRequest;
import dev.kelvin.proto.etcdserverpb.MemberPromoteResponse;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveResponse;
import dev.kelvin.proto.etcdserverpb.MemberUpdateRequest;
import dev.kelvin.proto.etcdserverpb.MemberUpdateResponse;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.proto.etcdserverpb.MoveLeaderResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.SnapshotResponse;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.StatusResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;

/**
 * A method of etcd's API. The generated stubs describe the same methods, but they require
 * grpc-java.
 *
 * @param path the names of the service and the method; for a service outside the package
 *     etcdserverpb, the whole path with its first slash
 * @param answer the parser for an answer
 * @param repeatable whether sending a request twice has the same effect as sending it once, even if
 *     other clients write in between
 * @param needsLeader whether a node without a leader refuses the request instead of waiting for a
 *     leader
 * @param <Q> the type of a request
 * @param <A> the type of an answer
 */
public record Method<Q extends MessageLite, A extends MessageLite>(
    String path, Parser<A> answer, boolean repeatable, boolean needsLeader) {

  public static final Method<RangeRequest, RangeResponse> RANGE =
      new Method<>("KV/Range", RangeResponse.parser(), true, true);

  /** The method for serializable reads, which need no leader. */
  public static final Method<RangeRequest, RangeResponse> LOCAL_RANGE =
      new Method<>("KV/Range", RangeResponse.parser(), true, false);

  /**
   * Not repeatable: the second request would overwrite a put that another client made in between.
   */
  public static final Method<PutRequest, PutResponse> PUT =
      new Method<>("KV/Put", PutResponse.parser(), false, true);

  public static final Method<DeleteRangeRequest, DeleteRangeResponse> DELETE =
      new Method<>("KV/DeleteRange", DeleteRangeResponse.parser(), false, true);
  public static final Method<TxnRequest, TxnResponse> TXN =
      new Method<>("KV/Txn", TxnResponse.parser(), false, true);
  public static final Method<CompactionRequest, CompactionResponse> COMPACT =
      new Method<>("KV/Compact", CompactionResponse.parser(), false, true);
  public static final Method<WatchRequest, WatchResponse> WATCH =
      new Method<>("Watch/Watch", WatchResponse.parser(), true, true);

  /** Not repeatable: without an ID from the client, two requests would create two leases. */
  public static final Method<LeaseGrantRequest, LeaseGrantResponse> GRANT =
      new Method<>("Lease/LeaseGrant", LeaseGrantResponse.parser(), false, true);

  public static final Method<LeaseRevokeRequest, LeaseRevokeResponse> REVOKE =
      new Method<>("Lease/LeaseRevoke", LeaseRevokeResponse.parser(), false, true);
  public static final Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
      new Method<>("Lease/LeaseKeepAlive", LeaseKeepAliveResponse.parser(), true, true);
  public static final Method<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> TIME_TO_LIVE =
      new Method<>("Lease/LeaseTimeToLive", LeaseTimeToLiveResponse.parser(), true, true);
  public static final Method<LeaseLeasesRequest, LeaseLeasesResponse> LEASES =
      new Method<>("Lease/LeaseLeases", LeaseLeasesResponse.parser(), true, true);
  public static final Method<MemberListRequest, MemberListResponse> MEMBERS =
      new Method<>("Cluster/MemberList", MemberListResponse.parser(), true, false);
  public static final Method<MemberAddRequest, MemberAddResponse> ADD =
      new Method<>("Cluster/MemberAdd", MemberAddResponse.parser(), false, true);
  public static final Method<MemberRemoveRequest, MemberRemoveResponse> REMOVE =
      new Method<>("Cluster/MemberRemove", MemberRemoveResponse.parser(), false, true);
  public static final Method<MemberUpdateRequest, MemberUpdateResponse> UPDATE =
      new Method<>("Cluster/MemberUpdate", MemberUpdateResponse.parser(), false, true);
  public static final Method<MemberPromoteRequest, MemberPromoteResponse> PROMOTE =
      new Method<>("Cluster/MemberPromote", MemberPromoteResponse.parser(), false, true);
  public static final Method<StatusRequest, StatusResponse> STATUS =
      new Method<>("Maintenance/Status", StatusResponse.parser(), true, false);
  public static final Method<SnapshotRequest, SnapshotResponse> SNAPSHOT =
      new Method<>("Maintenance/Snapshot", SnapshotResponse.parser(), true, false);
  public static final Method<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER =
      new Method<>("Maintenance/MoveLeader", MoveLeaderResponse.parser(), false, true);
  public static final Method<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
      new Method<>("Auth/Authenticate", AuthenticateResponse.parser(), true, true);
  public static final Method<AuthEnableRequest, AuthEnableResponse> AUTH_ENABLE =
      new Method<>("Auth/AuthEnable", AuthEnableResponse.parser(), false, true);
  public static final Method<AuthDisableRequest, AuthDisableResponse> AUTH_DISABLE =
      new Method<>("Auth/AuthDisable", AuthDisableResponse.parser(), false, true);
  public static final Method<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS =
      new Method<>("Auth/AuthStatus", AuthStatusResponse.parser(), true, true);
  public static final Method<AuthUserAddRequest, AuthUserAddResponse> USER_ADD =
      new Method<>("Auth/UserAdd", AuthUserAddResponse.parser(), false, true);
  public static final Method<AuthUserGetRequest, AuthUserGetResponse> USER_GET =
      new Method<>("Auth/UserGet", AuthUserGetResponse.parser(), true, true);
  public static final Method<AuthUserListRequest, AuthUserListResponse> USER_LIST =
      new Method<>("Auth/UserList", AuthUserListResponse.parser(), true, true);
  public static final Method<AuthUserDeleteRequest, AuthUserDeleteResponse> USER_DELETE =
      new Method<>("Auth/UserDelete", AuthUserDeleteResponse.parser(), false, true);
  public static final Method<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>
      USER_CHANGE_PASSWORD =
          new Method<>(
              "Auth/UserChangePassword", AuthUserChangePasswordResponse.parser(), false, true);
  public static final Method<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse> USER_GRANT_ROLE =
      new Method<>("Auth/UserGrantRole", AuthUserGrantRoleResponse.parser(), false, true);
  public static final Method<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>
      USER_REVOKE_ROLE =
          new Method<>("Auth/UserRevokeRole", AuthUserRevokeRoleResponse.parser(), false, true);
  public static final Method<AuthRoleAddRequest, AuthRoleAddResponse> ROLE_ADD =
      new Method<>("Auth/RoleAdd", AuthRoleAddResponse.parser(), false, true);
  public static final Method<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET =
      new Method<>("Auth/RoleGet", AuthRoleGetResponse.parser(), true, true);
  public static final Method<AuthRoleListRequest, AuthRoleListResponse> ROLE_LIST =
      new Method<>("Auth/RoleList", AuthRoleListResponse.parser(), true, true);
  public static final Method<AuthRoleDeleteRequest, AuthRoleDeleteResponse> ROLE_DELETE =
      new Method<>("Auth/RoleDelete", AuthRoleDeleteResponse.parser(), false, true);
  public static final Method<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>
      ROLE_GRANT_PERMISSION =
          new Method<>(
              "Auth/RoleGrantPermission", AuthRoleGrantPermissionResponse.parser(), false, true);
  public static final Method<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>
      ROLE_REVOKE_PERMISSION =
          new Method<>(
              "Auth/RoleRevokePermission", AuthRoleRevokePermissionResponse.parser(), false, true);

  public Method {
    path = path.startsWith("/") ? path : "/etcdserverpb." + path;
  }
}
