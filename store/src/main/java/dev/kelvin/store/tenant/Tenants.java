package dev.kelvin.store.tenant;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.request.KeyPrefix;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The tenants of a store. An addition or a removal makes a new object. Thread-safe. */
public final class Tenants {
  /** For a node without a store. */
  public static final Tenants NONE = new Tenants(List.of());

  private record Users(AuthState state, Map<String, Optional<Account>> accounts) {}

  /** Sorted by prefix. */
  private final Account[] accounts;

  // Arrays are compared much faster than strings of bytes.
  private final byte[][] prefixes;
  private final Map<String, Account> byName = new HashMap<>();
  private volatile Users users = new Users(AuthState.NONE, Map.of());

  public Tenants(Collection<Account> all) {
    accounts =
        all.stream()
            .sorted(
                Comparator.comparing(
                    Account::prefix, ByteString.unsignedLexicographicalComparator()))
            .toArray(Account[]::new);
    prefixes =
        Arrays.stream(accounts)
            .map(account -> account.prefix().toByteArray())
            .toArray(byte[][]::new);
    all.forEach(account -> byName.put(account.name(), account));
  }

  public boolean isEmpty() {
    return accounts.length == 0;
  }

  /** Sorted by prefix. */
  public List<Account> all() {
    return List.of(accounts);
  }

  public @Nullable Account named(String name) {
    return byName.get(name);
  }

  /** Returns the tenant whose prefix a key has. */
  public @Nullable Account ofKey(ByteString key) {
    if (isEmpty()) {
      return null;
    }
    int found = Arrays.binarySearch(prefixes, key.toByteArray(), Arrays::compareUnsigned);
    int before = found >= 0 ? found : -found - 2;
    return before >= 0 && key.startsWith(accounts[before].prefix()) ? accounts[before] : null;
  }

  /**
   * Returns the tenant to which a user belongs: the user can write its keys, and no others. For a
   * user who only reads, those rights decide. Single keys that belong to no tenant do not count,
   * because Kubernetes reads one.
   */
  public @Nullable Account ofUser(AuthState state, String name) {
    if (isEmpty() || !state.enabled() || state.user(name) == null) {
      return null;
    }
    var known = users;
    if (!known.state.equals(state)) {
      known = new Users(state, new ConcurrentHashMap<>());
      users = known;
    }
    return known
        .accounts
        .computeIfAbsent(name, _ -> ofRoles(state, state.user(name).getRolesList()))
        .orElse(null);
  }

  private Optional<Account> ofRoles(AuthState state, List<String> roles) {
    if (roles.contains(AuthState.ROOT)) {
      return Optional.empty();
    }
    var rights =
        roles.stream()
            .map(state::role)
            .filter(Objects::nonNull)
            .flatMap(role -> role.getPermissionsList().stream())
            .filter(right -> !right.getRangeEnd().isEmpty() || ofKey(right.getKey()) != null)
            .toList();
    var writes =
        rights.stream().filter(right -> right.getPermType() != Permission.Type.READ).toList();
    var owners =
        (writes.isEmpty() ? rights : writes)
            .stream()
                .map(
                    right ->
                        Optional.ofNullable(ofKey(right.getKey()))
                            .filter(owner -> endsWithin(right.getRangeEnd(), owner)))
                .distinct()
                .toList();
    return owners.size() == 1 ? owners.getFirst() : Optional.empty();
  }

  private static boolean endsWithin(ByteString rangeEnd, Account owner) {
    var end = owner.end();
    return rangeEnd.isEmpty()
        || end == null
        || (!rangeEnd.equals(KeyPrefix.ZERO)
            && ByteString.unsignedLexicographicalComparator().compare(rangeEnd, end) <= 0);
  }
}
