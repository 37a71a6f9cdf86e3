package dev.kelvin.store;

import com.google.protobuf.MessageLite;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.tenant.Tenant;
import java.util.Map;
import java.util.TreeMap;

/**
 * What tenants use, found by looking at all keys and leases, and which requests pass their limits.
 */
public final class TenantModel {
  public record Value(int bytes, long lease) {}

  public record Granted(String tenant, boolean own) {}

  public record Usage(long bytes, long keys, long leases) {}

  public final Map<String, Tenant> tenants = new TreeMap<>();
  public final TreeMap<String, Value> keys = new TreeMap<>();
  public final Map<Long, Granted> leases = new TreeMap<>();

  public TenantModel copy() {
    var copy = new TenantModel();
    copy.tenants.putAll(tenants);
    copy.keys.putAll(keys);
    copy.leases.putAll(leases);
    return copy;
  }

  public Usage usage(Tenant tenant) {
    var own =
        keys.entrySet().stream()
            .filter(entry -> entry.getKey().startsWith(tenant.getPrefix().toStringUtf8()))
            .toList();
    return new Usage(
        own.stream().mapToLong(entry -> entry.getKey().length() + entry.getValue().bytes).sum(),
        own.size(),
        leases.values().stream().filter(lease -> lease.tenant.equals(tenant.getName())).count());
  }

  public void apply(MessageLite request) {
    switch (request) {
      case PutRequest put -> {
        remove(put.getKey().toStringUtf8());
        keys.put(put.getKey().toStringUtf8(), new Value(put.getValue().size(), put.getLease()));
      }
      case DeleteRangeRequest delete -> {
        var from = delete.getKey().toStringUtf8();
        var end =
            delete.getRangeEnd().isEmpty() ? from + "\0" : delete.getRangeEnd().toStringUtf8();
        keys.keySet().stream()
            .filter(key -> key.compareTo(from) >= 0 && key.compareTo(end) < 0)
            .toList()
            .forEach(this::remove);
      }
      case TxnRequest txn -> {
        boolean absent = !keys.containsKey(txn.getCompare(0).getKey().toStringUtf8());
        for (var op : absent ? txn.getSuccessList() : txn.getFailureList()) {
          apply(op.hasRequestPut() ? op.getRequestPut() : op.getRequestDeleteRange());
        }
      }
      default -> throw new IllegalArgumentException(request.getClass().getName());
    }
  }

  private void remove(String key) {
    var old = keys.remove(key);
    if (old != null && old.lease != 0 && leases.get(old.lease).own) {
      leases.remove(old.lease);
    }
  }

  public void end(long lease) {
    keys.values().removeIf(value -> value.lease == lease);
    leases.remove(lease);
  }

  /** Whether the step to another state takes a tenant beyond a limit. */
  public boolean passesLimit(TenantModel next, Tenant tenant) {
    var before = usage(tenant);
    var after = next.usage(tenant);
    boolean small = after.keys <= before.keys && after.bytes - before.bytes <= 4096;
    long maxBytes = tenant.getMaxBytes() - (small ? 0 : tenant.getMaxBytes() / 100);
    return passes(before.bytes, after.bytes, maxBytes)
        || passes(before.keys, after.keys, tenant.getMaxKeys())
        || passes(before.leases, after.leases, tenant.getMaxLeases());
  }

  private static boolean passes(long before, long after, long limit) {
    return limit > 0 && after > before && after > limit;
  }
}
