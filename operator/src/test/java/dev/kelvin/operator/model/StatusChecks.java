package dev.kelvin.operator.model;

import dev.kelvin.operator.decide.Decision;
import java.util.List;

/** Compares what the conditions say with the cluster as it is. */
final class StatusChecks {
  private static final List<String> INTERNALS = List.of("children", " bytes", "MoveVolumes");

  private StatusChecks() {}

  static void isTrue(ModelRaft raft, Decision decision) {
    boolean serves =
        raft.leader()
            .filter(leader -> leader.ready() && ModelRaft.membersSettled(leader))
            .filter(
                _ -> raft.living(raft.truth()) >= ModelRaft.majority(raft.truth().voters().size()))
            .isPresent();
    for (var condition : decision.conditions()) {
      var message = condition.message();
      Checks.check(
          !serves
              || !(message.contains("spec.recovery") || condition.reason().equals("QuorumLost")),
          "says this while a quorum serves: %s",
          condition);
      Checks.check(INTERNALS.stream().noneMatch(message::contains), "says %s", condition);
    }
  }
}
