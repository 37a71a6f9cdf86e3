package dev.kelvin.operator.tenant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.admin.AdminException;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** KvTenants, Secrets and permissions come and go, and rounds end at any call to the node. */
class TenantModelTest {
  private static final int STEPS = 30;
  private static final List<String> IDS = List.of("shop/a", "shop/b", "bank/a");
  private static final List<String> PREFIXES = List.of("/%s/", "/%s/x/", "/%s/y/", "/shop/x/");
  private static final String SHOP = "{name: shop, prefix: /shop/}";
  private static final String BOTH = SHOP + ", {name: bank, prefix: /bank/}";

  static LongStream seeds() {
    Long seed = Long.getLong("kelvin.operator.seed");
    return seed == null ? LongStream.range(0, 4) : LongStream.of(seed);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void onlyTheSecretsOfReadyTenantsWork(long seed) throws IOException, AdminException {
    var random = new Random(seed);
    Set<Secret> secrets = new HashSet<>();
    try (var platform = new Platform()) {
      platform.allow(BOTH);
      for (int step = 1; step <= STEPS; step++) {
        change(platform, random);
        platform.answers.set(random.nextInt(20));
        platform.round();
        platform.answers.set(Integer.MAX_VALUE);
        assertNoOverlap(platform);
        platform.ids().forEach(id -> platform.secret(id).ifPresent(secrets::add));
        if (step % 5 == 0) {
          platform.round();
          assertSettled(platform, secrets);
        }
      }
    }
  }

  private static void change(Platform platform, Random random) {
    var id = IDS.get(random.nextInt(IDS.size()));
    if (!platform.ids().contains(id)) {
      var prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
      platform.create(id, "prefix: " + prefix.replace("%s", id.substring(0, id.indexOf('/'))));
      return;
    }
    switch (random.nextInt(4)) {
      case 0 -> platform.delete(id);
      case 1 -> platform.drop(id);
      case 2 -> platform.api.remove(Platform.secretPath(id + "-tenant"));
      default -> platform.allow(random.nextBoolean() ? SHOP : BOTH);
    }
  }

  private static void assertNoOverlap(Platform platform) {
    for (var one : platform.node.rows.values()) {
      var namespace = one.getName().substring(0, one.getName().indexOf('.'));
      assertTrue(one.getPrefix().toStringUtf8().startsWith("/" + namespace + "/"), one::toString);
      for (var other : platform.node.rows.values()) {
        assertFalse(
            !one.equals(other) && one.getPrefix().startsWith(other.getPrefix()), one::toString);
      }
    }
  }

  private static void assertSettled(Platform platform, Set<Secret> earlier) throws AdminException {
    Set<String> tenants = new HashSet<>();
    Set<Secret> current = new HashSet<>();
    for (var id : platform.ids()) {
      assertFalse(platform.tenant(id).isMarkedForDeletion(), id);
      var reason = platform.reason(id);
      assertTrue(reason.matches("AsSpecified|PrefixTaken|.*NotAllowed"), reason);
      if (reason.equals("AsSpecified")) {
        var secret = platform.secret(id).orElseThrow();
        var prefix = platform.tenant(id).getSpec().prefix();
        assertEquals(
            Set.of(
                "READ compact_rev_key",
                "READWRITE %s %s".formatted(prefix, prefix.replaceAll("/$", "0"))),
            platform.rights(secret));
        tenants.add(id.replace('/', '.'));
        current.add(secret);
      }
    }
    assertEquals(tenants, platform.node.rows.keySet());
    assertEquals(2 * tenants.size(), platform.accounts().size());
    for (var secret : earlier) {
      assertEquals(current.contains(secret), !platform.rights(secret).isEmpty());
    }
  }
}
