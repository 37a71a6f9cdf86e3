package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Table files rot. The operator heals that if it is safe, and otherwise deletes nothing. */
class DamagedDiskIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  private static Cluster start(String name, int replicas) {
    Kubernetes.get().withOperator();
    var cluster = new Cluster(SCENARIO, name);
    cluster.apply(
        "{replicas: %d, storage: {size: 1Gi}, node: {corruptCheckTime: 5s}}".formatted(replicas));
    cluster.awaitSettled(replicas);
    return cluster;
  }

  /**
   * Overwrites some bytes of the oldest table, until the member has found that. Once is not always
   * enough: a merge that has those bytes in memory replaces the table with a sound one.
   */
  private static void rot(Cluster cluster, String pod) {
    var command =
        """
        exec %s -- sh -ec 'cd /var/lib/kelvin
        if test -f damaged || ! grep -q member=%s identity; then echo found; exit; fi
        cd store; cd "$(cat live)"; set -- *.sst; test -f "$1"
        printf rotten | dd of="$1" bs=1 seek=8 conv=notrunc'"""
            .formatted(pod, cluster.status().members().get(pod));
    Await.until(
        pod + " finds its damage",
        Duration.ofMinutes(3),
        () -> SCENARIO.attempt(command),
        said -> said.output().contains("found"));
  }

  private static String files(String pod) {
    return SCENARIO.kubectl(
        "exec %s -- sh -c 'cd /var/lib/kelvin; cat identity; ls raft/*.seg store/*/*.sst'"
            .formatted(pod));
  }

  @Test
  void oneOfThreeIsReplacedAndTwoAreLeftAlone() {
    var cluster = start("demo", 3);
    var before = cluster.status().members();
    var checker = Checker.start(SCENARIO, "demo");
    rot(cluster, "demo-1");
    cluster.await(
        "demo-1 is a new member", status -> status.is("Ready") && !status.members().equals(before));
    System.out.println("a damaged member is replaced: " + checker.finish());
    assertTrue(cluster.events("DataDamaged").toString().contains(".sst"));

    var members = cluster.status().members();
    // Otherwise the first could be replaced before the second one has found its damage.
    cluster.patch("{\"paused\": true}");
    rot(cluster, "demo-0");
    rot(cluster, "demo-2");
    cluster.awaitSaid("Degraded", "QuorumLost", "nothing is deleted");
    var kept = files("demo-0") + files("demo-2");
    cluster.patch("{\"paused\": false}");
    assertEquals(
        members, cluster.awaitSaid("Stalled", "DataDamaged", "nothing is deleted").members());
    assertEquals(kept, files("demo-0") + files("demo-2"));
    cluster.delete();
  }

  @Test
  void theOnlyMemberIsLeftAlone() {
    var cluster = start("only", 1);
    var member = cluster.status().members().get("only-0");
    rot(cluster, "only-0");
    cluster.awaitSaid("Stalled", "DataDamaged", "nothing is deleted");
    assertTrue(files("only-0").contains("member=" + member));
    cluster.delete();
  }
}
