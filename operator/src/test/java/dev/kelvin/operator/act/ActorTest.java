package dev.kelvin.operator.act;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.decide.Summary;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Auth.Managed;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.Tasks;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.facts.Wanted;
import dev.kelvin.operator.observe.AuthReading;
import dev.kelvin.operator.observe.Observation;
import dev.kelvin.operator.observe.Secrets;
import dev.kelvin.operator.observe.TaskReading;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ActorTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final Founding FOUNDING = new Founding(7, 1000);
  private static final Recovery RECOVERY =
      new Recovery("night", Recovery.Outcome.BEGUN, 1, 101, 7, 8);
  private static final Managed USERS = new Managed(Set.of("reader"), Set.of("app"));

  @Test
  void aFoundingIsRecordedByItsOwnStep() {
    var after =
        new Recorded(
            Optional.of(FOUNDING),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            "",
            Optional.empty(),
            Optional.empty());
    assertEquals(after, Actor.recorded(Recorded.NOTHING, new Step.RecordFounding(FOUNDING)));
    assertEquals(after, Actor.recorded(Recorded.NOTHING, new Step.AdoptFounding(FOUNDING)));
  }

  @Test
  void aRecoveryIsRecordedBesideTheFounding() {
    var before =
        new Recorded(
            Optional.of(FOUNDING),
            Optional.empty(),
            Optional.empty(),
            Optional.of(USERS),
            "",
            Optional.empty(),
            Optional.empty());
    assertEquals(
        new Recorded(
            Optional.of(FOUNDING),
            Optional.of(RECOVERY),
            Optional.empty(),
            Optional.of(USERS),
            "",
            Optional.empty(),
            Optional.empty()),
        Actor.recorded(before, new Step.RecordRecovery(RECOVERY)));
  }

  @Test
  void usersAreRecordedBeforeTheyAreMade() {
    assertEquals(
        Optional.of(USERS),
        Actor.recorded(Recorded.NOTHING, new Step.RecordAuth(Optional.of(USERS))).auth());
  }

  @Test
  void otherStepsLeaveTheRecordAlone() {
    var before =
        new Recorded(
            Optional.of(FOUNDING),
            Optional.of(RECOVERY),
            Optional.empty(),
            Optional.empty(),
            "",
            Optional.empty(),
            Optional.empty());
    assertEquals(before, Actor.recorded(before, new Step.Bootstrap(0, FOUNDING, false)));
    assertEquals(before, Actor.recorded(before, new Step.Recover(RECOVERY)));
    assertEquals(before, Actor.recorded(before, new Step.MarkFounding(FOUNDING, true, List.of())));
  }

  private static Pod pod(int ordinal, boolean ready) {
    return new Pod(
        ordinal,
        "p",
        "5",
        "old",
        true,
        true,
        ready,
        false,
        false,
        "",
        new Answer.Unreachable(NOON));
  }

  /** What the API server is asked when pod 0 is to go. */
  private static String asked(int budget, boolean... ready) throws Exception {
    var pods = IntStream.range(0, ready.length).mapToObj(o -> pod(o, ready[o])).toList();
    var wanted =
        new Wanted(
            "demo",
            1,
            3,
            "",
            false,
            false,
            1,
            false,
            true,
            Optional.empty(),
            Optional.empty(),
            false,
            List.of(),
            Standby.Wish.PRIMARY,
            "",
            Optional.empty(),
            false,
            0);
    var facts =
        new Facts(
            wanted,
            Recorded.NOTHING,
            Optional.empty(),
            pods,
            List.of(),
            List.of(),
            List.of(),
            "",
            NOON,
            NOON,
            Optional.empty(),
            Tls.NONE,
            Auth.NONE,
            1,
            Tasks.NONE,
            Placement.UNKNOWN);
    var decision =
        new Decision(
            new Step.DeletePod(0, "p", "5", "its template has changed"),
            budget,
            Optional.empty(),
            List.of(),
            new Summary(
                Optional.empty(),
                Optional.empty(),
                List.of(),
                0,
                Optional.empty(),
                Optional.empty()));
    var cluster = new KvCluster();
    cluster.setMetadata(new ObjectMetaBuilder().withName("demo").withNamespace("shop").build());
    var seen =
        new Observation(
            cluster,
            "",
            null,
            null,
            List.of(),
            List.of(),
            "",
            Set.of(),
            Map.of(),
            Secrets.NONE,
            AuthReading.NONE,
            Map.of(),
            TaskReading.NONE,
            Placement.UNKNOWN);
    try (var api = new FakeApiServer()) {
      new Actor(new Objects(api.client(), null), null, null).act(seen, facts, decision, NOON);
      assertEquals(1, api.writes.size(), api.writes::toString);
      return api.writes.getFirst().toString();
    }
  }

  @Test
  void aPodThatTheDisruptionBudgetCountsIsEvictedAndAnyOtherDeleted() throws Exception {
    var pod = "/api/v1/namespaces/shop/pods/demo-0";
    assertEquals("POST " + pod + "/eviction", asked(2, true, true, true));
    assertEquals("DELETE " + pod, asked(2, false, true, true), "it may never be ready");
    assertEquals("DELETE " + pod, asked(0, true), "a single member");
    assertEquals("DELETE " + pod, asked(3, true, true, true), "the fourth voter is no pod");
  }
}
