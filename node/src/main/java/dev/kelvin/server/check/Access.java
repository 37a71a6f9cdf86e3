package dev.kelvin.server.check;

import com.google.protobuf.MessageLite;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.auth.RequestRights;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Authenticator;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.history.Guard;
import dev.kelvin.request.Description;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.Reader;
import dev.kelvin.trace.Trace;

/**
 * Decides what clients may do, as far as this node knows it now: it may not have applied the latest
 * change yet. Thread-safe.
 */
public final class Access {
  private final Node node;
  private final Authenticator authenticator;

  public Access(Node node, Authenticator authenticator) {
    this.node = node;
    this.authenticator = authenticator;
  }

  /** Returns all users and roles. */
  public AuthState state() {
    var member = node.member();
    return member.isEmpty() ? AuthState.NONE : member.get().reader().auth();
  }

  /** Whether authentication is on. While it is off, everybody may do everything. */
  public boolean isOn() {
    return state().enabled();
  }

  public Guard guard() {
    if (isOn()) {
      return Guard.USERS;
    }
    return node.demandsCertificates() ? Guard.CERTIFICATES : Guard.UNGUARDED;
  }

  /** Returns the first revision that a client may read. Earlier ones are from before its tenant. */
  public long firstRevision(Caller caller) {
    var reader = node.member().map(LocalMember::reader).orElse(null);
    var tenant = reader == null ? null : reader.tenants().ofUser(state(), user(caller));
    return tenant == null ? 0 : tenant.row().getTenant().getFirstRevision();
  }

  /** Tells who clients are. */
  public Authenticator authenticator() {
    return authenticator;
  }

  /**
   * Returns the client of a stream. If its token is valid now, it stays the same user until the
   * stream ends, the user's password changes or authentication is switched off, even if the token
   * does not live as long. A token for users that this node has not applied yet stays a token: the
   * password that the node knows may be an earlier one.
   */
  public Caller ofStream(Caller caller) {
    if (!(caller instanceof Caller.Token)) {
      return caller;
    }
    var rights = rights(caller);
    var client = rights.client();
    var user =
        client.revision() == rights.state().revision() ? rights.state().user(client.user()) : null;
    return user == null
        ? caller
        : new Caller.LoggedIn(user.getName(), user.getPasswordHash(), client.revision());
  }

  /**
   * Returns the name of a client, or an empty text. While authentication is off, only a certificate
   * gives one.
   */
  public String user(Caller caller) {
    var state = state();
    return state.enabled() || caller instanceof Caller.Named
        ? authenticator.identify(caller, state).user()
        : "";
  }

  /** Tells a trace whose password was wrong. An unknown name stays out: it may be a password. */
  public void describeLogin(String name, Trace trace) {
    trace.identify(() -> state().user(name) == null ? "" : name);
  }

  /** Returns the refusal of a request; null if the client may make it. */
  public ApiError refusal(MessageLite request, Caller caller) {
    return isOn() ? refusal(Description.of(request), caller) : null;
  }

  /** The same for a request that is described already. */
  public ApiError refusal(Description request, Caller caller) {
    if (!isOn()) {
      return null;
    }
    var refusal = rights(caller).request(request);
    long oldest = refusal == null ? request.oldestRevision() : 0;
    return oldest > 0 && oldest < firstRevision(caller) ? ApiError.COMPACTED : refusal;
  }

  /**
   * Returns the refusal of a request that ends a tenant's lease or attaches a key to it, if its
   * client may write none of that tenant's keys. Such a key would keep the tenant from renewing the
   * lease. For clients that belong to no tenant: the store checks the others.
   */
  public ApiError leaseRefusal(MessageLite request, Description description, Caller caller) {
    var reader = node.member().map(LocalMember::reader).orElse(null);
    if (reader == null || reader.tenants().isEmpty()) {
      return null;
    }
    var refusal =
        request instanceof LeaseRevokeRequest end ? refusal(reader, end.getID(), caller) : null;
    for (var keys : description.keys()) {
      if (refusal == null && keys.part() instanceof PutRequest put && put.getLease() != 0) {
        refusal = refusal(reader, put.getLease(), caller);
      }
    }
    return refusal;
  }

  private ApiError refusal(Reader reader, long id, Caller caller) {
    var lease = reader.lease(id);
    var tenant = lease == null ? null : reader.tenants().named(lease.tenant());
    if (tenant == null) {
      return null;
    }
    var rights = rights(caller);
    var first = rights.writable().ceiling(tenant.prefix());
    return first != null && first.startsWith(tenant.prefix()) ? null : rights.denial();
  }

  /**
   * Returns what a client may do. This does not consider which keys a lease has: the store does,
   * when it applies a request.
   */
  public RequestRights rights(Caller caller) {
    return rights(caller, state());
  }

  /** The same, by the users of a store that is being read. */
  public RequestRights rights(Caller caller, AuthState state) {
    var client = state.enabled() ? authenticator.identify(caller, state) : Principal.NOBODY;
    return new RequestRights(state, client, (_, _) -> true);
  }
}
