package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.report.AvailabilityStories;
import dev.kelvin.operator.report.StatusReport;
import dev.kelvin.operator.report.Story;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The events about outages and leaders, over several rounds. */
@NullMarked
class AvailabilityStoriesTest {
  private Given given = Given.cluster(3);
  private AvailabilityStories stories = new AvailabilityStories();
  private KvClusterStatus status = Serialization.unmarshal("{}", KvClusterStatus.class);
  private Instant now = Given.NOW;
  private List<Story> told = List.of();

  /** Runs a round after so many seconds, and checks the reasons of its events. */
  private void round(int seconds, String... reasons) {
    round(seconds, given.step(), UnaryOperator.identity(), reasons);
  }

  private void round(
      int seconds, Step step, UnaryOperator<KvClusterStatus> edit, String... reasons) {
    now = now.plusSeconds(seconds);
    var facts = given.facts();
    var before = status;
    status =
        edit.apply(
            StatusReport.status(facts, facts.recorded(), given.decision(), before, Map.of(), now));
    told = stories.of(before, status, facts, step, now);
    assertEquals(List.of(reasons), told.stream().map(Story::reason).toList());
  }

  private void roundWithoutAnswers(int seconds) {
    round(
        seconds,
        given.step(),
        written -> {
          written.conditions().stream()
              .filter(condition -> condition.getType().equals("Available"))
              .forEach(condition -> condition.setStatus("Unknown"));
          return written;
        });
  }

  private void assertTold(int index, boolean warning, String words) {
    assertEquals(warning, told.get(index).warning());
    assertTrue(told.get(index).message().contains(words), told::toString);
  }

  private void restartIf(boolean restart) {
    if (restart) {
      stories = new AvailabilityStories();
    }
  }

  @Test
  void anOutageHasOneEventAtItsBeginningAndOneWithItsDuration() {
    round(0);
    given.leader = -1;
    round(10, "Unavailable");
    assertTold(0, true, "NoLeader");
    round(40);
    given.leader = 0;
    round(40, "AvailableAgain");
    assertTold(0, false, "after at most 90 s");
    round(10);
    given.leader = -1;
    round(10, "Unavailable");
  }

  @Test
  void membersKnowSinceWhenNobodyLeads() {
    round(0);
    given.leader = -1;
    given.silence = Optional.of(Duration.ofMillis(700));
    given.lose(0);
    round(10, "Unavailable");
    given.leader = 1;
    round(2, "AvailableAgain", "LeaderLost");
    assertTold(0, false, "after at most 3 s");
    assertTold(1, true, "demo-0 lost the leadership, and demo-1 leads now, after at most 3 s");
  }

  @Test
  void anOutageEndsWithAnEventAlsoForTheNextOperator() {
    round(0);
    given.leader = -1;
    round(10, "Unavailable");
    restartIf(true);
    round(30);
    given.leader = 0;
    round(30, "AvailableAgain");
    assertTold(0, false, "60 s after the operator found it unavailable");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderThatFailsBetweenTwoRoundsIsAWarning(boolean restart) {
    round(0);
    restartIf(restart);
    given.lose(0);
    given.leader = 2;
    round(10, "LeaderLost");
    assertTold(0, true, "at most 10 s without a leader");
    round(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBootstrapIsNoOutage(boolean restart) {
    given = Given.unfounded(3);
    round(0);
    restartIf(restart);
    given = Given.cluster(3);
    given.pods.values().forEach(pod -> pod.ready = false);
    round(10);
    restartIf(restart);
    given = Given.cluster(3);
    round(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHibernationIsNoOutage(boolean restart) {
    round(0);
    given.hibernate = true;
    given.sizeBeforeHibernation = 3;
    given.setSize = 2;
    round(10);
    given.setSize = 0;
    given.pods.clear();
    round(10);
    restartIf(restart);
    given.hibernate = false;
    round(600);
    given = Given.cluster(3);
    given.leader = -1;
    round(10);
    restartIf(restart);
    given.leader = 1;
    round(10);
  }

  @Test
  void anOperatorThatGetsNoAnswerNeitherBeginsNorEndsAnOutage() {
    round(0);
    roundWithoutAnswers(10);
    round(10);
    roundWithoutAnswers(10);
    given.leader = -1;
    round(10, "Unavailable");
    roundWithoutAnswers(10);
    round(10);
    roundWithoutAnswers(10);
    given.leader = 0;
    round(10, "AvailableAgain");
    assertTold(0, false, "after at most 60 s");
  }

  @Test
  void aTransferByTheOperatorHasNoFurtherEventAndExcusesNoLaterFailure() {
    round(0, new Step.Transfer(Given.CLUSTER, 101, 1, "a rolling update"), written -> written);
    given.leader = 1;
    round(1);
    given.lose(1);
    given.leader = 0;
    round(10, "LeaderLost");
  }

  @Test
  void aLeaderThatStopsGracefullyHasNoEventEvenIfARoundMeetsTheElection() {
    round(0);
    given.pod(0).deleting = true;
    given.leader = -1;
    given.silence = Optional.of(Duration.ofMillis(20));
    round(10);
    given.lose(0);
    given.pods.remove(0);
    given.leader = 1;
    round(2);
  }

  @Test
  void aTransferThatLeavesNoLeaderIsAnOutage() {
    given.pod(0).deleting = true;
    round(0);
    given.leader = -1;
    round(1);
    round(2, "Unavailable");
    given.leader = 1;
    round(2, "AvailableAgain", "LeaderLost");
    assertTold(0, false, "after at most 5 s");
  }

  @Test
  void aLeaderThatStillRunsMayHaveBeenMovedAndIsNoWarning() {
    round(0);
    given.leader = 1;
    round(10, "LeaderChanged");
    assertTold(0, false, "demo-1 leads in place of demo-0");
  }
}
