package dev.kelvin.store.tenant;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.proto.tenant.TenantRowOrBuilder;
import dev.kelvin.text.Bytes;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Decides which changes of tenants are valid, and how far a tenant may grow. */
public final class TenantRules {
  private static final int MAX_TENANTS = 5_000;
  private static final int MAX_PREFIX_BYTES = 1024;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,128}");

  /** No sum of a limit and a request overflows. */
  private static final long MAX_LIMIT = 1L << 60;

  /** Kubernetes adds less than this to an object that it renews, or is about to delete. */
  private static final long SMALL_GROWTH_BYTES = 4 << 10;

  private static final long MAX_RESERVE_BYTES = 16 << 20;

  private TenantRules() {}

  /** Returns the tenant that a command adds, sets or removes. */
  public static Tenant subject(TenantCommand command) {
    return switch (command.getRequestCase()) {
      case ADD -> command.getAdd();
      case SET -> command.getSet();
      case REMOVE -> command.getRemove();
      case COUNT, REQUEST_NOT_SET -> Tenant.newBuilder().setName(command.getCount()).build();
    };
  }

  /** Returns why a command is refused in every store. */
  public static @Nullable ApiError ofCommand(TenantCommand command) {
    var tenant = subject(command);
    if (!NAME.matcher(tenant.getName()).matches()) {
      return ApiError.invalidArgument(
          "the name of a tenant must have 1 to 128 letters, digits, dots, underscores and hyphens");
    }
    if (tenant.getPrefix().size() > MAX_PREFIX_BYTES
        || (command.hasAdd() && tenant.getPrefix().isEmpty())) {
      return ApiError.invalidArgument(
          "the prefix of a tenant must have 1 to " + MAX_PREFIX_BYTES + " bytes");
    }
    boolean inRange =
        LongStream.of(
                tenant.getMaxBytes(),
                tenant.getMaxKeys(),
                tenant.getMaxWriteBytesPerSecond(),
                tenant.getMaxReadBytesPerSecond(),
                tenant.getMaxLeases(),
                tenant.getMaxWatches())
            .allMatch(limit -> limit >= 0 && limit <= MAX_LIMIT);
    return inRange
        ? null
        : ApiError.invalidArgument("a limit must be from 1 to 2^60, or 0 for none");
  }

  /** Returns why a valid command does not fit the tenants that exist. */
  public static @Nullable ApiError ofStore(TenantCommand command, Tenants tenants) {
    var tenant = subject(command);
    var account = tenants.named(tenant.getName());
    if (command.hasAdd()) {
      return account == null
          ? ofAddition(tenant.getPrefix(), tenants.all())
          : ApiError.tenantExists(tenant.getName());
    }
    if (account == null) {
      return ApiError.tenantNotFound(tenant.getName());
    }
    boolean moves =
        command.hasSet()
            && !tenant.getPrefix().isEmpty()
            && !tenant.getPrefix().equals(account.prefix());
    return moves
        ? ApiError.failedPrecondition(
            "the prefix of a tenant cannot change; remove the tenant, and add it again")
        : null;
  }

  private static @Nullable ApiError ofAddition(ByteString prefix, List<Account> others) {
    for (var other : others) {
      if (prefix.startsWith(other.prefix()) || other.prefix().startsWith(prefix)) {
        return ApiError.failedPrecondition(
            "the prefix %s overlaps %s, which tenant %s has"
                .formatted(Bytes.readable(prefix), Bytes.readable(other.prefix()), other.name()));
      }
    }
    return others.size() < MAX_TENANTS
        ? null
        : ApiError.failedPrecondition("a cluster takes " + MAX_TENANTS + " tenants");
  }

  /**
   * The last part of the limit is for small updates, without which a full tenant could not clean
   * up.
   */
  public static long reserveBytes(long maxBytes) {
    return Math.min(maxBytes / 100, MAX_RESERVE_BYTES);
  }

  /** Returns the limit for small updates. A tenant that is above its limit has a reserve, too. */
  public static long ceilingBytes(TenantRowOrBuilder row) {
    long maxBytes = row.getTenant().getMaxBytes();
    return row.getBytes() > maxBytes ? row.getBytes() + reserveBytes(maxBytes) : maxBytes;
  }

  /** Returns why a tenant may not grow by so many keys and bytes, which can be negative. */
  public static @Nullable ApiError ofGrowth(TenantRowOrBuilder row, long keys, long bytes) {
    var tenant = row.getTenant();
    if (keys > 0 && tenant.getMaxKeys() > 0 && row.getKeys() + keys > tenant.getMaxKeys()) {
      return ApiError.tenantFull(
          tenant.getName(),
          "it has %d of %d keys, and the write adds %d; delete keys, or raise its limit"
              .formatted(row.getKeys(), tenant.getMaxKeys(), keys));
    }
    long maxBytes = tenant.getMaxBytes();
    boolean small = keys <= 0 && bytes <= SMALL_GROWTH_BYTES;
    long roomBytes =
        (small ? row.getCeilingBytes() : maxBytes - reserveBytes(maxBytes)) - row.getBytes();
    if (bytes > 0 && maxBytes > 0 && bytes > roomBytes) {
      return ApiError.tenantFull(
          tenant.getName(),
          "the write needs %s, and %s of %s are left for it; delete keys, or raise its limit"
              .formatted(
                  Bytes.size(bytes), Bytes.size(Math.max(0, roomBytes)), Bytes.size(maxBytes)));
    }
    return null;
  }

  /** Returns why a tenant that has so many leases gets no further one. */
  public static @Nullable ApiError ofGrant(Tenant tenant, long leases) {
    return tenant.getMaxLeases() > 0 && leases >= tenant.getMaxLeases()
        ? ApiError.tenantFull(
            tenant.getName(),
            "it has %d of %d leases and keys with a TTL; let some end, or raise its limit"
                .formatted(leases, tenant.getMaxLeases()))
        : null;
  }

  /** Returns why a tenant that has so many watches on a member gets no further one. */
  public static @Nullable ApiError ofWatch(Tenant tenant, long watches) {
    return tenant.getMaxWatches() > 0 && watches >= tenant.getMaxWatches()
        ? ApiError.tenantFull(
            tenant.getName(),
            "it has %d of %d watches on this member; cancel some, or raise its limit"
                .formatted(watches, tenant.getMaxWatches()))
        : null;
  }
}
