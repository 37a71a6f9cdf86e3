package dev.kelvin.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.raft.RaftStatus.Role;
import dev.kelvin.replica.ReplicaEvents;
import dev.kelvin.store.model.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jboss.logmanager.ExtHandler;
import org.jboss.logmanager.ExtLogRecord;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Only a change of leader that nobody planned is a warning. */
class NodeLogTest {
  private final Logger log = Logger.getLogger("kelvin.member");
  private final List<String> warnings = new ArrayList<>();
  private final ExtHandler handler =
      new ExtHandler() {
        @Override
        protected void doPublish(ExtLogRecord line) {
          warnings.add(new PatternFormatter("%s").format(line));
        }
      };
  private final ReplicaEvents events =
      new NodeLog("n1", () -> ClusterState.EMPTY, () -> 1, _ -> {}, _ -> {}).events(_ -> {});

  @BeforeEach
  void handOver() {
    handler.setLevel(Level.WARNING);
    log.addHandler(handler);
    events.leader(2, 2);
    events.transferStarted(3);
    events.leader(3, 0);
  }

  @AfterEach
  void stop() {
    log.removeHandler(handler);
  }

  @Test
  void theLossOfTheSuccessorIsTheFirstWarning() {
    events.leader(3, 3);
    assertEquals(List.of(), warnings);
    events.roleChanged(Role.PRE_CANDIDATE, 3, "it knows no leader");
    events.leader(3, 0);
    assertEquals(List.of("term 3: no leader (was 0000000000000003)"), warnings);
  }

  @Test
  void aHandoverThatFailsIsOneWarning() {
    events.roleChanged(Role.PRE_CANDIDATE, 3, "it knows no leader");
    events.roleChanged(Role.PRE_CANDIDATE, 3, "it knows no leader");
    assertEquals(List.of("term 3: no leader (was 0000000000000002)"), warnings);
  }
}
