package dev.kelvin.app.metrics;

import static dev.kelvin.app.metrics.Exposition.Type.COUNTER;
import static dev.kelvin.app.metrics.Exposition.Type.GAUGE;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** Writes the metrics of the memory plan. */
@NullMarked
final class MemoryMetrics {
  private MemoryMetrics() {}

  static void write(Exposition page, MemoryPlan plan) {
    page.gauge(
        "kelvin_memory_planned_bytes",
        "Memory for all pools and the cache of values.",
        plan.plannedBytes());
    page.gauge(
        "kelvin_memory_cached_bytes", "Memory that the cache of values holds.", plan.cachedBytes());
    page.family(GAUGE, "kelvin_memory_used_bytes", "Memory that a pool holds.");
    byPool(page, plan, MemoryPool::usedBytes);
    page.family(GAUGE, "kelvin_memory_limit_bytes", "Memory that a pool can hold now.");
    byPool(page, plan, pool -> pool.limitBytes() + pool.reserveBytes());
    page.family(GAUGE, "kelvin_memory_waiting_requests", "Requests that wait for a pool.");
    byPool(page, plan, MemoryPool::waiters);
    page.family(COUNTER, "kelvin_memory_refusals_total", "Requests that a full pool has refused.");
    byPool(page, plan, MemoryPool::refusals);
  }

  private static void byPool(Exposition page, MemoryPlan plan, ToLongFunction<MemoryPool> value) {
    for (var pool : Pool.values()) {
      page.value(value.applyAsLong(plan.pool(pool)), "pool", pool.label());
    }
  }
}
