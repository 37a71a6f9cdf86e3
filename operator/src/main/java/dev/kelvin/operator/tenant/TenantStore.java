package dev.kelvin.operator.tenant;

import com.google.protobuf.ByteString;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.admin.AuthSession;
import dev.kelvin.operator.crd.TenantLimits;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantListRequest;
import dev.kelvin.proto.tenant.TenantUsage;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The tenants of a cluster, during one round. Not thread-safe.
 *
 * <p>A role is made before its tenant and deleted after it. So a tenant is that of a KvTenant
 * exactly if there is an account for it, wherever a round has ended, and also after a restore.
 */
final class TenantStore {
  private final AuthSession session;
  private final TenantAccounts accounts;
  private final Map<String, TenantUsage> tenants = new HashMap<>();

  TenantStore(AuthSession session) throws AdminException {
    this.session = session;
    this.accounts = new TenantAccounts(session);
    list().forEach(usage -> tenants.put(usage.getTenant().getName(), usage));
  }

  private List<TenantUsage> list() throws AdminException {
    return session
        .callTenants(stub -> stub.list(TenantListRequest.getDefaultInstance()))
        .getTenantsList();
  }

  /** The KvTenants of which the cluster has anything but keys. */
  Set<TenantName> owners() {
    return accounts.owners();
  }

  /** The tenant with the name for a KvTenant, whoever has made it. */
  Optional<TenantUsage> usage(TenantName owner) {
    return Optional.ofNullable(tenants.get(owner.inCluster()));
  }

  /** Whether the cluster has a tenant that was made for a KvTenant of this name. */
  boolean has(TenantName owner) {
    return accounts.exist(owner) && usage(owner).isPresent();
  }

  /** The same, with this prefix. An earlier KvTenant of the name may have had another. */
  boolean has(TenantName owner, String prefix) {
    return has(owner)
        && usage(owner)
            .orElseThrow()
            .getTenant()
            .getPrefix()
            .equals(ByteString.copyFromUtf8(prefix));
  }

  boolean overlaps(String prefix) {
    var bytes = ByteString.copyFromUtf8(prefix);
    return tenants.values().stream()
        .map(usage -> usage.getTenant().getPrefix())
        .anyMatch(other -> other.startsWith(bytes) || bytes.startsWith(other));
  }

  void add(TenantName owner, String prefix, TenantLimits limits, String password)
      throws AdminException {
    var tenant = encode(owner, prefix, limits);
    accounts.addRole(owner, owner.account(password));
    try {
      session.callTenants(stub -> stub.add(tenant));
    } catch (AdminException e) {
      if (e.isFinal() || e.code() == Status.Code.ALREADY_EXISTS) {
        remove(owner);
      }
      throw e;
    }
    tenants.put(tenant.getName(), TenantUsage.newBuilder().setTenant(tenant).build());
  }

  void setLimits(TenantName owner, String prefix, TenantLimits limits) throws AdminException {
    var wanted = encode(owner, prefix, limits);
    var present = usage(owner).orElseThrow().getTenant();
    // A node may leave out a limit of 0.
    if (!encode(owner, prefix, TenantLimits.NONE).toBuilder()
        .mergeFrom(present)
        .clearFirstRevision()
        .build()
        .equals(wanted)) {
      session.callTenants(stub -> stub.set(wanted));
    }
  }

  /** Lets the user of this password, and no earlier one, read and write the prefix. */
  void grant(TenantName owner, String prefix, String password) throws AdminException {
    accounts.apply(owner, password, ByteString.copyFromUtf8(prefix), end(prefix));
  }

  /** Deletes the users, so that they write no more, and then the keys. */
  void empty(TenantName owner, String prefix) throws AdminException {
    accounts.deleteUsers(owner, Set.of());
    var request =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(end(prefix));
    session.callKeys(stub -> stub.deleteRange(request.build()));
  }

  /** Removes all that was made for a KvTenant. The keys stay. */
  void remove(TenantName owner) throws AdminException {
    boolean made = has(owner);
    accounts.deleteUsers(owner, Set.of());
    if (made) {
      session.callTenants(
          stub -> stub.remove(Tenant.newBuilder().setName(owner.inCluster()).build()));
      tenants.remove(owner.inCluster());
    }
    accounts.deleteRoles(owner, Set.of());
  }

  private static Tenant encode(TenantName owner, String prefix, TenantLimits limits) {
    return Tenant.newBuilder()
        .setName(owner.inCluster())
        .setPrefix(ByteString.copyFromUtf8(prefix))
        .setMaxBytes(TenantLimits.inBytes(limits.bytes()))
        .setMaxKeys(Objects.requireNonNullElse(limits.keys(), 0L))
        .setMaxWriteBytesPerSecond(TenantLimits.inBytes(limits.writeBytesPerSecond()))
        .setMaxReadBytesPerSecond(TenantLimits.inBytes(limits.readBytesPerSecond()))
        .setMaxLeases(Objects.requireNonNullElse(limits.leases(), 0L))
        .setMaxWatches(Objects.requireNonNullElse(limits.watches(), 0L))
        .build();
  }

  /** The first key after a prefix. No byte of UTF-8 is the highest one. */
  private static ByteString end(String prefix) {
    var bytes = ByteString.copyFromUtf8(prefix).toByteArray();
    bytes[bytes.length - 1]++;
    return ByteString.copyFrom(bytes);
  }
}
