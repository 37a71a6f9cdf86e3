package dev.kelvin.cli.history;

import dev.kelvin.cli.admin.TenantCommands;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.tenant.TenantUsage;
import dev.kelvin.text.Bytes;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Adds up changes, to tell before the first write whether a tenant has room for all of them. */
@NullMarked
final class TenantRoom {
  private final TenantUsage usage;
  private long keys;
  private long bytes;
  private boolean creates;
  private boolean grows;

  private TenantRoom(TenantUsage usage) {
    this.usage = usage;
    keys = usage.getKeys();
    bytes = usage.getBytes();
  }

  /** Returns the tenants with a limit for their bytes or keys that can have keys in a range. */
  static List<TenantRoom> within(Keys.Range range, Session session) {
    return TenantCommands.visible(session).stream()
        .map(TenantRoom::new)
        .filter(room -> room.limits(range))
        .toList();
  }

  private boolean limits(Keys.Range range) {
    var tenant = usage.getTenant();
    return (tenant.getMaxBytes() > 0 || tenant.getMaxKeys() > 0)
        && (range.key().startsWith(tenant.getPrefix())
            || tenant.getPrefix().startsWith(range.key())
            || range.isOpenEnded());
  }

  /** Counts a change, if its key is the tenant's. */
  void add(Change change) {
    if (change.key().startsWith(usage.getTenant().getPrefix())) {
      keys += (change.creates() ? 1 : 0) - (change.deletes() ? 1 : 0);
      bytes += bytes(change.after()) - bytes(change.before());
      creates |= change.creates();
      grows |= change.grows();
    }
  }

  private static long bytes(KeyValue kv) {
    return (long) kv.getKey().size() + kv.getValue().size();
  }

  /**
   * @throws FailedException if the cluster would refuse some of the changes
   */
  void check() {
    var tenant = usage.getTenant();
    if (creates && tenant.getMaxKeys() > 0 && keys > tenant.getMaxKeys()) {
      throw refusal("%d keys, and its limit is %d".formatted(keys, tenant.getMaxKeys()));
    }
    if (grows
        && tenant.getMaxBytes() > 0
        && bytes > tenant.getMaxBytes() - usage.getReserveBytes()) {
      throw refusal(
          "%s, and its limit is %s, of which %s are for small updates"
              .formatted(
                  Bytes.size(bytes),
                  Bytes.size(tenant.getMaxBytes()),
                  Bytes.size(usage.getReserveBytes())));
    }
  }

  private FailedException refusal(String result) {
    return new FailedException(
        Exit.FAILURE,
        "tenant %s would have %s; raise the limit; nothing was written"
            .formatted(usage.getTenant().getName(), result));
  }
}
