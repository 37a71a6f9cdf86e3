package dev.kelvin.e2e;

import static dev.kelvin.e2e.ThreeMembersIT.CLUSTER;
import static dev.kelvin.e2e.ThreeMembersIT.SCENARIO;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Most volumes are lost: what to do is said, and done once when a person asks for it by name. */
abstract class QuorumLossChecks {

  @Test
  void aRequestedRecoveryContinuesOnceWithTheSurvivorAndItsData() {
    var id = CLUSTER.status().clusterId();
    for (int key = 0; key < 5; key++) {
      CLUSTER.etcdctl("put acknowledged/%1$d %1$d".formatted(key));
    }
    var data = CLUSTER.etcdctl("get --prefix acknowledged/");
    assertEquals(10, data.lines().count(), data);
    // The leader has all that was ever acknowledged: nothing may be missing when it survives.
    var survivor = "demo-2";
    CLUSTER.moveLeader(survivor);
    var checker = Checker.start(SCENARIO, "demo");
    int begun = CLUSTER.events("Unavailable").size();
    int ended = CLUSTER.events("AvailableAgain").size();

    CLUSTER.loseVolumes("demo-0", "demo-1");
    var said = CLUSTER.awaitLostQuorum();
    assertFalse(said.is("Available"));
    var todo = said.condition("Degraded").message();
    System.out.println("two of three volumes are lost: " + todo);
    assertTrue(todo.contains(survivor + " has the most data"), todo);
    assertFalse(todo.contains("spec.recovery"), "that advice comes only after minutes: " + todo);

    var took = Stopwatch.start();
    recover("night", survivor);
    CLUSTER.await("serves", status -> status.is("Available"));
    System.out.println("serves again " + took + " after the recovery was asked for");
    CLUSTER.awaitSettled(3);
    System.out.println("three members again after " + took);
    assertTrue(CLUSTER.events("Unavailable").size() > begun, "the outage has an event");
    assertTrue(CLUSTER.events("AvailableAgain").size() > ended, "its end has an event");
    var recovered = CLUSTER.status();
    assertNotEquals(id, recovered.clusterId());
    assertEquals(
        "DONE night %s %s %s".formatted(survivor, id, recovered.clusterId()), CLUSTER.recovery());
    assertTrue(CLUSTER.care(survivor).contains("recovered of " + id), CLUSTER.care(survivor));
    assertEquals(data, CLUSTER.etcdctl("get --prefix acknowledged/"));

    System.out.println("through loss and recovery: " + checker.finishAfterOutage());

    checker = Checker.start(SCENARIO, "demo");
    var pods = CLUSTER.pods();
    CLUSTER.patch("{\"recovery\": null}");
    CLUSTER.awaitSettled(3);
    recover("night", survivor);
    CLUSTER.awaitSettled(3);
    recover("again", survivor);
    CLUSTER.await(
        "a recovery that is not needed is refused",
        status -> CLUSTER.recovery().startsWith("REFUSED again"));
    CLUSTER.awaitSettled(3);
    assertEquals(recovered.clusterId(), CLUSTER.status().clusterId());
    assertEquals(recovered.members(), CLUSTER.status().members());
    assertEquals(pods, CLUSTER.pods());
    System.out.println("asked for twice more: " + checker.finish());

    CLUSTER.moveLeader(survivor);
    CLUSTER.loseVolumes("demo-0", "demo-1");
    CLUSTER.awaitLostQuorum();
    CLUSTER.patch("{\"recovery\": {\"name\": \"skipping\", \"bumpRevision\": null}}");
    CLUSTER.await("serves again", status -> status.is("Available"));
    var fields = CLUSTER.etcdctl("get acknowledged/0 --write-out fields");
    assertTrue(Pattern.compile("\"Revision\" : [0-9]{14}").matcher(fields).find(), fields);
    assertEquals("", CLUSTER.etcdctl("get acknowledged/0 --rev 1"));
  }

  /** The checker cannot follow revisions that are skipped. */
  private void recover(String name, String survivor) {
    CLUSTER.patch(
        "{\"recovery\": {\"name\": \"%s\", \"survivor\": \"%s\", \"bumpRevision\": 0}}"
            .formatted(name, survivor));
  }
}
