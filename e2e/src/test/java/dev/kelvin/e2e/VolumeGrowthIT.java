package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A larger spec.storage.size. How a volume becomes larger is its driver's business, and those for
 * tests cannot: what is looked at is what the operator asks for and says. The new sizes are beyond
 * the file system of any test machine, because the volumes would need no growth otherwise.
 */
class VolumeGrowthIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String GROWS = "kelvin-e2e-grows";
  private static final String STAYS = "kelvin-e2e-stays";

  /** Classes as the default one, but for whether volumes can grow. */
  @BeforeAll
  static void operatorAndClasses() {
    StorageClasses.create(GROWS, true);
    StorageClasses.create(STAYS, false);
    Kubernetes.get().withOperator();
  }

  @AfterAll
  static void noClasses() {
    StorageClasses.delete(GROWS);
    StorageClasses.delete(STAYS);
  }

  private static Cluster cluster(String name, String storageClass) {
    var cluster = new Cluster(SCENARIO, name);
    cluster.apply(
        "{replicas: 3, storage: {size: 1Gi, storageClassName: %s}}".formatted(storageClass));
    cluster.awaitSettled(3);
    return cluster;
  }

  private static void awaitDriver(Cluster cluster) {
    cluster.awaitSaid("Ready", "VolumeNotGrown", "have not grown");
  }

  private static void enlarge(String name) {
    SCENARIO.kubectl(
        "patch kv/%s --type merge --patch '{\"spec\": {\"storage\": {\"size\": \"50Ti\"}}}'"
            .formatted(name));
  }

  private static Map<String, String> sizes(String name) {
    var sizes = new TreeMap<String, String>();
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      var claim = "data-%s-%d".formatted(name, ordinal);
      sizes.put(
          claim,
          SCENARIO.kubectl(
              "get pvc %s --output jsonpath='{.spec.resources.requests.storage}'"
                  .formatted(claim)));
    }
    return sizes;
  }

  private static String template(String name) {
    return SCENARIO.kubectl(
        "get statefulset %s --output jsonpath='{.spec.volumeClaimTemplates[0].spec.resources.requests.storage}'"
            .formatted(name));
  }

  @Test
  void volumesGrowWithoutNewPodsIfTheStorageClassAllows() {
    var cluster = cluster("grows", GROWS);
    var pods = cluster.pods();
    var small = sizes("grows");
    var checker = Checker.start(SCENARIO, "grows");

    enlarge("grows");
    Await.until(
        "every claim has grown",
        PATIENCE,
        () -> sizes("grows"),
        s -> s.values().stream().noneMatch(small::containsValue));
    cluster.growVolumes("50Ti");
    cluster.awaitSettled(3);
    assertTrue(sizes("grows").containsValue(template("grows")), template("grows"));
    assertEquals(pods, cluster.pods());

    System.out.println("volumes grown: " + checker.finish());
  }

  @Test
  void aSizeTypedWrongCanBeTakenBackDownToWhatThereIs() {
    var cluster = new Cluster(SCENARIO, "typed");
    cluster.apply("{replicas: 1, storage: {size: 1Gi, storageClassName: %s}}".formatted(GROWS));
    cluster.awaitSettled(1);
    cluster.patch("{\"storage\": {\"size\": \"100Ti\"}}");
    var claim = "get pvc data-typed-0 --output jsonpath='{.spec.resources.requests.storage}'";
    Await.until("it is asked for", PATIENCE, () -> SCENARIO.kubectl(claim), "100Ti"::equals);
    cluster.patch("{\"storage\": {\"size\": \"50Ti\"}}");
    Await.until("less is asked for", PATIENCE, () -> SCENARIO.kubectl(claim), "50Ti"::equals);
    awaitDriver(cluster);
    var smaller =
        SCENARIO.attempt(
            "patch kv/typed --type merge -p '{\"spec\": {\"storage\": {\"size\": \"1Mi\"}}}'");
    assertTrue(smaller.exit() != 0 && smaller.output().contains("storage.size"), smaller.output());
  }

  @Test
  void aVolumeThatCannotGrowIsReplaced() {
    var cluster = new Cluster(SCENARIO, "stays");
    cluster.apply("{replicas: 1, storage: {size: 1Gi, storageClassName: %s}}".formatted(STAYS));
    cluster.awaitSettled(1);
    var checker = Checker.start(SCENARIO, "stays");

    enlarge("stays");
    cluster.awaitSettled(1);
    assertEquals(
        "50Ti",
        SCENARIO.kubectl(
            "get pvc data-stays-0 --output jsonpath={.spec.resources.requests.storage}"));
    System.out.println("a volume that could not grow: " + checker.finish());
    cluster.delete();
  }

  @Test
  void aClaimThatIsLeftOfAWrongClassIsNamed() {
    var cluster = new Cluster(SCENARIO, "slip");
    cluster.apply("{replicas: 1, storage: {storageClassName: fast}}");
    cluster.awaitSaid("Degraded", "PodsNotRunning", "fast");
    cluster.delete();
    cluster.apply("{replicas: 1, storage: {storageClassName: %s}}".formatted(GROWS));
    cluster.awaitSaid(
        "Degraded", "PodsNotRunning", "data-slip-0 has no volume of its storage class \"fast\"");
    cluster.loseVolumes("slip-0");
    cluster.awaitSettled(1);
    cluster.delete();
  }
}
