package dev.kelvin.auth;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.request.Description;
import dev.kelvin.store.model.LeaseKeys;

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

  /** Decides about any request of the client port, before it is carried out. */
  public ApiError request(Description request) {
    if (client.equals(Principal.UNIDENTIFIED)) {
      return state.known(client);
    }
    var target = request.target();
    return switch (request.right()) {
      case ANYBODY -> null;
      case USER -> state.known(client);
      case KEYS -> keys(request);
      case LEASES -> state.anyPermission(client);
      case SAME_USER -> client.user().equals(target.get("user")) ? null : state.admin(client);
      case SAME_ROLE -> hasRole(target.get("role")) ? null : state.admin(client);
      case ROOT, MEMBER, OBSERVER, DATA_DIRECTORY -> state.admin(client);
    };
  }

  private boolean hasRole(String role) {
    var user = state.user(client.user());
    return user != null && user.getRolesList().contains(role);
  }

  /**
   * Both branches of a transaction count, whichever is executed. As in etcd, whoever attaches a key
   * to a lease must also have the right to revoke the lease.
   */
  public ApiError keys(Description request) {
    for (var keys : request.keys()) {
      var refusal =
          keys.isWrite()
              ? state.write(client, keys.key(), keys.end())
              : state.read(client, keys.key(), keys.end());
      if (refusal == null && keys.part() instanceof PutRequest put && put.getLease() != 0) {
        refusal = revoke(put.getLease());
      }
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
