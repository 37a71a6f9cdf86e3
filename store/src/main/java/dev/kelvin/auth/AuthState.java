package dev.kelvin.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.users.AuthData;
import dev.kelvin.proto.users.Role;
import dev.kelvin.proto.users.User;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * All users and roles as of one log entry, and what each user may do. Immutable.
 *
 * <p>As long as authentication is off, everybody may do everything.
 */
public final class AuthState {
  /** Name of the role that permits everything, and of the user who must have it. */
  public static final String ROOT = "root";

  /** The state of a cluster that has never had a user or a role. */
  public static final AuthState NONE = new AuthState(AuthData.newBuilder().setRevision(1).build());

  private final AuthData data;
  private final Map<String, User> users = new HashMap<>();
  private final Map<String, Role> roles = new HashMap<>();

  /** By name of the user. Empty while authentication is off. */
  private final Map<String, Rights> rights = new HashMap<>();

  AuthState(AuthData data) {
    this.data = data;
    data.getUsersList().forEach(user -> users.put(user.getName(), user));
    data.getRolesList().forEach(role -> roles.put(role.getName(), role));
    if (!data.getLocalRootHash().isEmpty()) {
      users.put(ROOT, localRoot());
    }
    if (enabled()) {
      var shared = new HashMap<List<String>, Rights>();
      for (var user : users.values()) {
        rights.put(user.getName(), shared.computeIfAbsent(user.getRolesList(), this::rights));
      }
    }
  }

  /** Root has both hashes, with a line break between them. */
  private User localRoot() {
    var hash = data.getLocalRootHash();
    var other = users.getOrDefault(ROOT, User.getDefaultInstance()).getPasswordHash();
    return User.newBuilder()
        .setName(ROOT)
        .addRoles(ROOT)
        .setPasswordHash(
            other.isEmpty() || other.equals(hash)
                ? hash
                : hash.concat(ByteString.copyFromUtf8("\n")).concat(other))
        .build();
  }

  /** The hash of a standby's own password for root; empty if there is none. */
  public ByteString localRootHash() {
    return data.getLocalRootHash();
  }

  /** Returns the users of a standby that has its own password for root, or none if it is empty. */
  public AuthState withLocalRoot(ByteString hash) {
    return hash.equals(localRootHash())
        ? this
        : new AuthState(
            data.toBuilder().setLocalRootHash(hash).setRevision(revision() + 1).build());
  }

  /** Returns the users as the primary has them. */
  public AuthState shared() {
    return withLocalRoot(ByteString.EMPTY);
  }

  /** Returns the users that replace others, so that no token of those is valid any more. */
  public AuthState replacing(AuthState others) {
    if (!used() && !others.used()) {
      return this;
    }
    long next = Math.max(revision(), others.revision()) + 1;
    return new AuthState(
        data.toBuilder()
            .setLocalRootHash(others.localRootHash())
            .setRevision(next)
            .setEnabledRevision(next)
            .build());
  }

  private Rights rights(List<String> names) {
    return new Rights(
        names.contains(ROOT), names.stream().map(roles::get).filter(Objects::nonNull).toList());
  }

  /**
   * @throws InvalidProtocolBufferException if the bytes are not from {@link #encode}
   */
  public static AuthState decode(byte[] bytes) throws InvalidProtocolBufferException {
    return new AuthState(AuthData.parseFrom(bytes));
  }

  public byte[] encode() {
    return data.toByteArray();
  }

  AuthData data() {
    return data;
  }

  public boolean enabled() {
    return data.getEnabled() || !data.getLocalRootHash().isEmpty();
  }

  /** Returns the auth revision. It rises with each change of a user or a role. */
  public long revision() {
    return data.getRevision();
  }

  /** Returns the auth revision as of which authentication was last switched on. */
  public long enabledRevision() {
    return data.getEnabledRevision();
  }

  /** Whether the cluster has ever had a user or a role. */
  public boolean used() {
    return revision() != NONE.revision();
  }

  /** Returns all users, sorted by name. */
  public List<User> users() {
    return data.getUsersList();
  }

  /** Returns all roles, sorted by name. */
  public List<Role> roles() {
    return data.getRolesList();
  }

  /** Returns null if there is no such user. */
  public User user(String name) {
    return users.get(name);
  }

  /** Returns null if there is no such role. */
  public Role role(String name) {
    return roles.get(name);
  }

  /** Returns the refusal of a request that every user may make; null if the client may make it. */
  public ApiError known(Principal client) {
    if (!enabled() || !client.isNobody()) {
      return null;
    }
    return client.equals(Principal.UNIDENTIFIED)
        ? ApiError.INVALID_AUTH_TOKEN
        : ApiError.USER_EMPTY;
  }

  /** Returns the refusal of a client that has no permission at all; null for all others. */
  public ApiError anyPermission(Principal client) {
    var refusal = known(client);
    if (refusal != null || !enabled()) {
      return refusal;
    }
    var permitted = rights.get(client.user());
    return permitted != null && permitted.any() ? null : ApiError.PERMISSION_DENIED;
  }

  /** Returns the refusal of a request that needs the role root; null if the client may make it. */
  public ApiError admin(Principal client) {
    var refusal = known(client);
    if (refusal != null || !enabled()) {
      return refusal;
    }
    var permitted = rights.get(client.user());
    if (permitted == null) {
      return ApiError.USER_NOT_FOUND;
    }
    return permitted.root() ? null : ApiError.PERMISSION_DENIED;
  }

  /**
   * Returns the refusal of a request that reads keys; null if the client may make it.
   *
   * @param rangeEnd as in the API
   */
  public ApiError read(Principal client, ByteString key, ByteString rangeEnd) {
    return readable(client).contains(key, rangeEnd) ? null : denial(client);
  }

  /** Like {@link #read}, for a request that puts or deletes keys. */
  public ApiError write(Principal client, ByteString key, ByteString rangeEnd) {
    return writable(client).contains(key, rangeEnd) ? null : denial(client);
  }

  /** Returns the keys that a client may read. */
  public KeyRanges readable(Principal client) {
    return permitted(client, Rights::readable);
  }

  /** Returns the keys that a client may put and delete. */
  public KeyRanges writable(Principal client) {
    return permitted(client, Rights::writable);
  }

  private KeyRanges permitted(Principal client, Function<Rights, KeyRanges> type) {
    if (!enabled()) {
      return KeyRanges.ALL;
    }
    var permitted = client.revision() < revision() ? null : rights.get(client.user());
    return permitted == null ? KeyRanges.NONE : type.apply(permitted);
  }

  /** Returns the refusal of a request for keys that are not among those the client may use. */
  public ApiError denial(Principal client) {
    var refusal = known(client);
    if (refusal != null) {
      return refusal;
    }
    return client.revision() < revision() ? ApiError.OLD_AUTH_REVISION : ApiError.PERMISSION_DENIED;
  }
}
