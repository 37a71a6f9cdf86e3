package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.Migration.Phase;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.TaskRun.State;
import dev.kelvin.operator.report.StatusReport;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The phase in the status says what clients can rely on. */
@NullMarked
class MigrationPhaseTest {
  private static final Auth.Grants ROOT = new Auth.Grants(Map.of(), Map.of("root", Set.of("root")));
  private static final Auth.Grants WITH_APP =
      new Auth.Grants(Map.of(), Map.of("root", Set.of("root"), "app", Set.of("kelvin-app")));

  private final Given given = Given.cluster(3);
  private Optional<KvClusterStatus> status = Optional.empty();

  @BeforeEach
  void follow() {
    given.phase = Phase.FOLLOWING;
    given.migration = Optional.of(new Migration(false, 0, 0, ""));
    run(Task.FOLLOW, State.RUNNING, "");
    assertEquals("Following", phase());
  }

  private void run(Task task, State state, String trouble) {
    given.runs.put(task, new TaskRun(state, true, trouble));
  }

  private String phase() {
    var facts = given.facts();
    status =
        Optional.of(
            StatusReport.status(
                facts,
                facts.recorded(),
                given.decision(),
                status.orElse(null),
                Map.of(),
                Given.NOW));
    return status.get().migration().phase();
  }

  private void users(Auth.Grants there, boolean enabled, Set<String> wrong, Set<String> outdated) {
    var present = new Auth.Present(enabled, Optional.of(there), wrong);
    given.auth =
        new Auth(Optional.of(WITH_APP), Optional.of(present), "", "", Map.of(), Set.of(), outdated);
  }

  @Test
  void aClusterDoesNotFollowWhileItsTaskFailsOrStarts() {
    run(Task.FOLLOW, State.WAITING, "");
    assertEquals("Starting", phase());
    run(Task.FOLLOW, State.WAITING, "etcd does not answer");
    assertEquals("Failing", phase());
    run(Task.FOLLOW, State.RUNNING, "etcd does not answer");
    assertEquals("Failing", phase());
    assertNull(status.orElseThrow().migration().lagRevisions());
    run(Task.FOLLOW, State.RUNNING, "");
    assertEquals("Following", phase());
  }

  @Test
  void aTaskFailsAlsoWhileNobodyLeads() {
    given.leader = -1;
    run(Task.FOLLOW, State.WAITING, "no leader");
    assertEquals("Failing", phase());
  }

  @Test
  void aMigrationIsDoneWhenAllUsersCanLogInAndStaysSo() {
    given.phase = Phase.DONE;
    users(ROOT, true, Set.of(), Set.of());
    assertEquals("CreatingUsers", phase());
    users(WITH_APP, false, Set.of(), Set.of());
    assertEquals("CreatingUsers", phase());
    users(WITH_APP, true, Set.of("app"), Set.of());
    assertEquals("CreatingUsers", phase());
    users(WITH_APP, true, Set.of(), Set.of("app"));
    assertEquals("CreatingUsers", phase());
    users(WITH_APP, true, Set.of(), Set.of());
    assertEquals("Done", phase());
    users(WITH_APP, true, Set.of("app"), Set.of());
    assertEquals("Done", phase());
  }

  @Test
  void anOpenClusterWaitsForNoUser() {
    given.phase = Phase.DONE;
    assertEquals("Done", phase());
  }

  @Test
  void aMigrationIsAbandonedWhenEtcdIsNoLongerFenced() {
    given.migration = Optional.of(new Migration(true, 0, 0, ""));
    assertEquals("Abandoning", phase());
    given.phase = Phase.ABANDONED;
    run(Task.ABANDON, State.RUNNING, "");
    assertEquals("Abandoning", phase());
    run(Task.ABANDON, State.SUCCEEDED, "");
    assertEquals("Abandoned", phase());
  }
}
