package dev.kelvin.operator.children;

import static dev.kelvin.operator.children.Built.environment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
  private static final long MIB = 1 << 20;

  @Test
  void halfOfASmallMemoryLimitIsReserved() {
    assertEquals(new MemoryBudget(192 * MIB, 32 * MIB, 32 * MIB), MemoryBudget.of(512 * MIB));
  }

  @Test
  void enoughMemoryIsReservedForTheRestOfTheProcess() {
    for (long limit = 384 * MIB; limit <= 64L * 1024 * MIB; limit += 64 * MIB) {
      var budget = MemoryBudget.of(limit);
      long left = limit - budget.heap() - budget.memtable() - budget.cache();
      assertTrue(left >= 200 * MIB, limit / MIB + " MiB leave " + left / MIB);
    }
  }

  @Test
  void aMemoryLimitIsDividedUnlessSomeoneSaysOtherwise() {
    var limited = "{resources: {limits: {memory: 1Gi}}%s}";
    var divided = environment(limited.formatted(""));
    assertEquals("-Xmx384m", divided.get("JDK_JAVA_OPTIONS"));
    assertEquals("64MiB", divided.get("KELVIN_STORE_MEMTABLE_SIZE"));
    assertEquals("96MiB", divided.get("KELVIN_STORE_CACHE_SIZE"));
    var small = environment(limited.formatted(", storage: {size: 512Mi}"));
    assertEquals("16MiB", small.get("KELVIN_STORE_MEMTABLE_SIZE"));

    var own =
        environment(
            limited.formatted(
                ", node: {storeCacheSize: 8MiB}, pod: {env: [{name: JDK_JAVA_OPTIONS, value: -Xmx1m}]}"));
    assertEquals("-Xmx1m", own.get("JDK_JAVA_OPTIONS"));
    assertEquals("8MiB", own.get("KELVIN_STORE_CACHE_SIZE"));

    var other =
        environment(limited.formatted(", pod: {env: [{name: JDK_JAVA_OPTIONS, value: -Dx=y}]}"));
    assertEquals("-Xmx384m -Dx=y", other.get("JDK_JAVA_OPTIONS"));

    var inMemory = environment(limited.formatted(", storage: {ephemeral: Memory, size: 512Mi}"));
    assertEquals("-Xmx192m", inMemory.get("JDK_JAVA_OPTIONS"));
    var ofAnySize =
        environment("{resources: {limits: {memory: 2Gi}}, storage: {ephemeral: Memory}}");
    assertEquals("-Xmx384m", ofAnySize.get("JDK_JAVA_OPTIONS"));
    assertNull(environment("{}").get("JDK_JAVA_OPTIONS"));
  }
}
