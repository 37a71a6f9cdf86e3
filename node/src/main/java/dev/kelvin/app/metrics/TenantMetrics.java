package dev.kelvin.app.metrics;

import static dev.kelvin.app.metrics.Exposition.Type.COUNTER;
import static dev.kelvin.app.metrics.Exposition.Type.GAUGE;

import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantUsage;
import dev.kelvin.server.Shares;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** Writes what tenants use, and their limits. */
@NullMarked
final class TenantMetrics {
  private static final String TENANT = "tenant";
  private static final String RESOURCE = "resource";

  private record Resource(
      String name, ToLongFunction<TenantUsage> usage, ToLongFunction<Tenant> limit) {}

  private static final List<Resource> RESOURCES =
      List.of(
          new Resource("bytes", TenantUsage::getBytes, Tenant::getMaxBytes),
          new Resource("keys", TenantUsage::getKeys, Tenant::getMaxKeys),
          new Resource("leases", TenantUsage::getLeases, Tenant::getMaxLeases),
          new Resource("watches", TenantUsage::getWatches, Tenant::getMaxWatches));

  private TenantMetrics() {}

  static void write(Exposition page, List<TenantUsage> all, Shares shares) {
    page.family(GAUGE, "kelvin_tenant_usage", "Bytes, keys, leases and watches of a tenant.");
    for (var usage : all) {
      RESOURCES.forEach(
          resource ->
              page.value(
                  resource.usage.applyAsLong(usage), TENANT, name(usage), RESOURCE, resource.name));
    }
    page.family(GAUGE, "kelvin_tenant_limit", "The limits that a tenant has.");
    for (var usage : all) {
      RESOURCES.forEach(resource -> limit(page, usage, resource.name, resource.limit));
      limit(page, usage, "write_bytes_per_second", Tenant::getMaxWriteBytesPerSecond);
      limit(page, usage, "read_bytes_per_second", Tenant::getMaxReadBytesPerSecond);
    }
    page.family(
        COUNTER,
        "kelvin_tenant_written_bytes_total",
        "Keys and values that the users of a tenant have put.");
    all.forEach(usage -> page.value(usage.getWrittenBytes(), TENANT, name(usage)));
    page.family(
        COUNTER,
        "kelvin_tenant_refusals_total",
        "Requests that this node refused for a tenant's limits, or for its share of the memory.");
    all.forEach(usage -> page.value(shares.refusals(name(usage)), TENANT, name(usage)));
  }

  private static void limit(
      Exposition page, TenantUsage usage, String resource, ToLongFunction<Tenant> limit) {
    long value = limit.applyAsLong(usage.getTenant());
    if (value > 0) {
      page.value(value, TENANT, name(usage), RESOURCE, resource);
    }
  }

  private static String name(TenantUsage usage) {
    return usage.getTenant().getName();
  }
}
