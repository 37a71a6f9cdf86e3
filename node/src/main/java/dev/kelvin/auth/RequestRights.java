package dev.kelvin.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.console.ChangedRequest;
import dev.kelvin.proto.console.DecodeRequest;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.LeasePageRequest;
import dev.kelvin.proto.console.OverviewRequest;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.HistoryStatusRequest;
import dev.kelvin.proto.history.RevisionAtRequest;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.tenant.TenantListRequest;
import dev.kelvin.store.model.LeaseKeys;
import java.util.List;

/**
 * Decides whether a client may make a request. Each method returns the refusal, or null if the
 * client may.
 *
 * @param leases tells the keys of leases in the state that the request is for
 */
public record RequestRights(AuthState state, Principal client, LeaseKeys leases) {
  /** Knows which keys leases have. */
  public interface LeaseKeys {
    /** Whether a lease has only keys in a set. This holds for a lease without keys. */
    boolean areWithin(long lease, KeyRanges keys);
  }

  /** Decides about any request of etcd's API. Whatever is not listed is for the role root. */
  public ApiError request(MessageLite request) {
    if (client.equals(Principal.UNIDENTIFIED)) {
      return state.known(client);
    }
    return switch (request) {
      case RangeRequest range -> range(range);
      case PutRequest put -> put(put);
      case DeleteRangeRequest delete -> delete(delete);
      case TxnRequest txn -> txn(txn);
      case LeaseRevokeRequest revocation -> revoke(revocation.getID());
      case VersionsRequest versions -> state.read(client, versions.getKey(), ByteString.EMPTY);
      case EventsRequest events -> state.read(client, events.getKey(), events.getRangeEnd());
      case HistoryStatusRequest _,
          DecodeRequest _,
          TenantListRequest _,
          OverviewRequest _,
          FolderRequest _,
          ChangedRequest _,
          UsageRequest _,
          LeasePageRequest _,
          RevisionAtRequest _,
          LeaseGrantRequest _,
          LeaseKeepAliveRequest _,
          LeaseLeasesRequest _,
          LeaseTimeToLiveRequest _,
          MemberListRequest _,
          StatusRequest _ ->
          state.known(client);
      case AlarmRequest alarm when alarm.getAction() == AlarmRequest.AlarmAction.GET ->
          state.known(client);
      case AuthStatusRequest _ -> null;
      case AuthUserGetRequest user when user.getName().equals(client.user()) -> null;
      case AuthRoleGetRequest role when hasRole(role.getRole()) -> null;
      default -> state.admin(client);
    };
  }

  private boolean hasRole(String role) {
    var user = state.user(client.user());
    return user != null && user.getRolesList().contains(role);
  }

  public ApiError range(RangeRequest request) {
    return state.read(client, request.getKey(), request.getRangeEnd());
  }

  /** As in etcd, whoever attaches a key to a lease must also have the right to revoke the lease. */
  public ApiError put(PutRequest request) {
    var refusal = state.write(client, request.getKey(), ByteString.EMPTY);
    if (refusal == null && request.getLease() != 0) {
      refusal = revoke(request.getLease());
    }
    return refusal == null && request.getPrevKv()
        ? state.read(client, request.getKey(), ByteString.EMPTY)
        : refusal;
  }

  public ApiError delete(DeleteRangeRequest request) {
    var refusal = state.write(client, request.getKey(), request.getRangeEnd());
    return refusal == null && request.getPrevKv()
        ? state.read(client, request.getKey(), request.getRangeEnd())
        : refusal;
  }

  /** Both branches count, whichever is executed. */
  public ApiError txn(TxnRequest request) {
    for (var compare : request.getCompareList()) {
      var refusal = state.read(client, compare.getKey(), compare.getRangeEnd());
      if (refusal != null) {
        return refusal;
      }
    }
    var refusal = all(request.getSuccessList());
    return refusal == null ? all(request.getFailureList()) : refusal;
  }

  private ApiError all(List<RequestOp> ops) {
    for (var op : ops) {
      var refusal =
          switch (op.getRequestCase()) {
            case REQUEST_RANGE -> range(op.getRequestRange());
            case REQUEST_PUT -> put(op.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(op.getRequestDeleteRange());
            case REQUEST_TXN -> txn(op.getRequestTxn());
            case REQUEST_NOT_SET -> null;
          };
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /** The revocation deletes the keys of the lease, so the client must have the right to do that. */
  public ApiError revoke(long lease) {
    var refusal = state.known(client);
    return refusal == null && !leases.areWithin(lease, writable()) ? denial() : refusal;
  }

  /** As {@link AuthState#readable}. */
  public KeyRanges readable() {
    return state.readable(client);
  }

  /** As {@link AuthState#writable}. */
  public KeyRanges writable() {
    return state.writable(client);
  }

  /** As {@link AuthState#denial}. */
  public ApiError denial() {
    return state.denial(client);
  }
}
