package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.facts.History.Continuity;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.report.MemberStories;
import dev.kelvin.operator.report.Records;
import dev.kelvin.operator.report.Reporter;
import dev.kelvin.operator.report.StatusReport;
import dev.kelvin.operator.report.Story;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the status and the events say about volumes that went back in time. */
@NullMarked
class RestoreReportTest {
  private final Given given = Given.cluster(3);

  private KvClusterStatus status(Recorded recorded) {
    return StatusReport.status(
        given.facts(), recorded, given.decision(), null, Map.of(), Given.NOW);
  }

  private KvClusterStatus status() {
    return status(given.facts().recorded());
  }

  private List<String> eventsSince(KvClusterStatus before) {
    return MemberStories.of(before, status(), given.facts()).stream()
        .map(story -> story.reason() + " " + story.message().split(" ", 2)[0])
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "KEPT, present",
    "UNKNOWN, present",
    "WENT_BACK, seen",
    "WENT_BACK_AND_SKIPPED, seen"
  })
  void aPositionThatTheClusterLacksStaysUntilTheSkipIsRecorded(
      Continuity continuity, String position) {
    given.continuity = continuity;
    assertEquals(position, status().logPosition());
    var skipped = Records.read(status(given.facts().recorded().skippedAt(Given.NOW)));
    assertEquals("present", skipped.position());
    assertEquals(Optional.of(Given.NOW), skipped.skipped());
  }

  @Test
  void thePositionStaysWhileNoLeaderGivesOne() {
    given.position = "";
    assertEquals("seen", status().logPosition());
    given.leader = -1;
    assertEquals("seen", status().logPosition());
  }

  @Test
  void aPositionThatMovesIsWrittenEveryFiveSecondsAtMost() throws IOException {
    var cluster =
        Serialization.unmarshal(
            "---\n{apiVersion: kelvin.dev/v1alpha1, kind: KvCluster, metadata: {name: demo, namespace: shop, generation: 1, resourceVersion: '1'}}",
            KvCluster.class);
    var written = new ArrayList<String>();
    try (var api = new FakeApiServer()) {
      var reporter = new Reporter(api.client(), "test");
      for (int second = 0; second <= 20; second++) {
        given.position = "at " + Math.min(second, 8);
        var facts = given.facts();
        reporter.status(
            cluster, facts, facts.recorded(), given.decision(), Given.NOW.plusSeconds(second));
        for (var write : api.writes) {
          cluster = Serialization.unmarshal(write.body().toString(), KvCluster.class);
          written.add(cluster.getStatus().logPosition());
        }
        api.writes.clear();
      }
    }
    assertEquals(List.of("at 0", "at 5", "at 8"), written);
  }

  @Test
  void eachMemberThatBeginsToAbstainCausesOneEvent() {
    var well = status();
    assertNull(well.members().get(1).abstention());
    given.abstain(1);
    assertEquals(List.of("MemberAbstains demo-1"), eventsSince(well));
    var one = status();
    assertEquals(given.pod(1).abstention, one.members().get(1).abstention());
    given.pod(1).abstention = "it waits for somebody else";
    given.abstain(2);
    assertEquals(List.of("MemberAbstains demo-2"), eventsSince(one));
  }

  @Test
  void eachOtherHistoryCausesOneEvent() {
    var well = status();
    given.pod(1).otherHistories = List.of("first");
    assertEquals(List.of("OtherHistory demo-1"), eventsSince(well));
    assertEquals(Optional.empty(), Story.of(well, given.condition(Condition.Type.AT_RISK)));
    var one = status();
    given.pod(2).otherHistories = List.of("first");
    assertEquals(List.of("OtherHistory demo-2"), eventsSince(one));
  }
}
