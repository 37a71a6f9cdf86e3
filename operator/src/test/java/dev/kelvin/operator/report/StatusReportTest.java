package dev.kelvin.operator.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.crd.KvClusterStatus.Role;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Condition.Type;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.decide.Summary;
import dev.kelvin.operator.decide.Summary.OneMember;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Tasks;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.facts.Wanted;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StatusReportTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final Recorded RECORDED =
      new Recorded(
          Optional.of(new Founding(-7, 1000)),
          Optional.of(new Recovery("a b", Recovery.Outcome.DONE, 2, -1, 5, -7)),
          Optional.of(
              new Operation(
                  Kind.SCALE_UP, "5 members", 5, "members 0, 1", NOON, NOON.plusSeconds(600))),
          Optional.of(new Auth.Managed(Set.of(), Set.of("root", "app"))),
          "",
          Optional.empty(),
          Optional.empty());

  private static final Tls TLS =
      new Tls(
          Tls.Mode.REQUIRED,
          Tls.Mode.REQUIRED,
          Set.of(),
          true,
          "",
          Optional.empty(),
          Optional.of(
              new Tls.Certificates(Set.of("a"), Set.of("a"), "", NOON, NOON.plusSeconds(60))),
          true,
          false);

  private static Facts facts() {
    return new Facts(
        new Wanted(
            "demo",
            4,
            5,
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
            0),
        RECORDED,
        Optional.of(
            new StatefulSet(
                5,
                "r",
                true,
                "",
                Optional.empty(),
                Optional.empty(),
                1,
                false,
                true,
                Optional.empty(),
                "",
                0,
                "")),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        "",
        NOON,
        NOON,
        Optional.empty(),
        TLS,
        Auth.NONE,
        1,
        Tasks.NONE,
        Placement.UNKNOWN);
  }

  private static KvClusterStatus report(boolean available, KvClusterStatus before, Instant now) {
    var decision =
        new Decision(
            new Step.Wait("x", "y"),
            3,
            RECORDED.operation(),
            List.of(new Condition(Type.AVAILABLE, available, "Why", "because")),
            new Summary(
                RECORDED.founding(),
                Optional.of(1),
                List.of(
                    new OneMember(
                        255,
                        1,
                        Summary.Role.LEADER,
                        true,
                        Optional.of(0L),
                        Optional.of("1.0"),
                        Optional.empty()),
                    new OneMember(
                        -2,
                        -1,
                        Summary.Role.LEARNER,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())),
                1,
                Optional.of("1.0"),
                Optional.empty()));
    return StatusReport.status(
        facts(), RECORDED, decision, before, Map.of("b", "2", "a", "1"), now);
  }

  @Test
  void theStatusDescribesTheCluster() {
    var status = report(true, null, NOON);
    assertEquals(4L, status.observedGeneration());
    assertEquals(5, status.replicas());
    assertEquals(1, status.readyReplicas());
    assertEquals("a=1,b=2", status.selector());
    assertEquals("demo-1", status.leader());
    assertEquals("1.0", status.version());
    assertEquals("fffffffffffffff9", status.clusterId());
    var leader = status.members().getFirst();
    assertEquals("demo-1", leader.pod());
    assertEquals("00000000000000ff", leader.id());
    assertEquals(Role.Leader, leader.role());
    var foreign = status.members().get(1);
    assertEquals("", foreign.pod());
    assertEquals(Role.Learner, foreign.role());
    assertNull(foreign.lag());
    assertEquals("ScaleUp", status.operation().kind());
    assertEquals("demo-2", status.recovery().survivor());
    assertEquals(List.of("app", "root"), status.auth().users());
    assertEquals("2026-01-01T12:01:00Z", status.certificatesExpireAt());
  }

  @Test
  void theLastKnownMembersStayWhileNoneAnswers() {
    var unknown =
        new Decision(
            new Step.Wait("x", "y"),
            3,
            Optional.empty(),
            List.of(new Condition(Type.AVAILABLE, false, false, "Why", "because")),
            new Summary(
                RECORDED.founding(),
                Optional.empty(),
                List.of(),
                0,
                Optional.empty(),
                Optional.empty()));
    var status =
        StatusReport.status(facts(), RECORDED, unknown, report(true, null, NOON), Map.of(), NOON);
    assertEquals("Unknown", status.conditions().getFirst().getStatus());
    assertEquals("1.0", status.version());
    assertEquals(
        new KvClusterStatus.MemberStatus(
            "demo-1", "00000000000000ff", Role.Leader, false, null, "1.0", null),
        status.members().getFirst());
  }

  @Test
  void recordsInTheStatusAreReadBackUnchanged() {
    var text = Serialization.asYaml(report(true, null, NOON));
    assertEquals(RECORDED, Records.read(Serialization.unmarshal(text, KvClusterStatus.class)));
    assertEquals(Recorded.NOTHING, Records.read(null));
  }

  @Test
  void aRecordWithAnInvalidTimeOrWithoutAPartCannotBeRead() {
    for (var text :
        List.of(
            "operation: {kind: Rollout, target: t, members: 3, startedAt: noon, deadline: noon}",
            "operation: {kind: Rollout, members: 3, startedAt: \"%1$s\", deadline: \"%1$s\"}"
                .formatted(NOON),
            "recovery: {outcome: DONE, survivor: demo-0, member: \"1\", from: \"1\", to: \"2\"}",
            "founding: {clusterId: \"07\"}")) {
      var status = Serialization.unmarshal(text, KvClusterStatus.class);
      assertThrows(IllegalArgumentException.class, () -> Records.read(status), text);
    }
  }

  @Test
  void recordsInAnnotationsAreReadBackUnchanged() {
    var founding = RECORDED.founding().orElseThrow();
    assertEquals(founding, Records.founding(Records.mark(founding)));
    var recovery = RECORDED.recovery().orElseThrow();
    assertEquals(recovery, Records.recovery(Records.mark(recovery)));
    assertThrows(IllegalArgumentException.class, () -> Records.founding("12"));
    assertThrows(IllegalArgumentException.class, () -> Records.founding("x/y"));
    assertThrows(IllegalArgumentException.class, () -> Records.recovery("DONE 1"));
  }

  @Test
  void aConditionsTimeIsThatOfItsLastChange() {
    var first = report(true, null, NOON);
    var condition = first.conditions().getFirst();
    assertEquals("Available", condition.getType());
    assertEquals("True", condition.getStatus());
    assertEquals("Why", condition.getReason());
    assertEquals(4L, condition.getObservedGeneration());
    assertEquals("2026-01-01T12:00:00Z", condition.getLastTransitionTime());
    var same = report(true, first, NOON.plusSeconds(60));
    assertEquals("2026-01-01T12:00:00Z", same.conditions().getFirst().getLastTransitionTime());
    var other = report(false, same, NOON.plusSeconds(90));
    assertEquals("2026-01-01T12:01:30Z", other.conditions().getFirst().getLastTransitionTime());
  }
}
