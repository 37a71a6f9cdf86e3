package dev.kelvin.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.datadir.Identity;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.store.model.Member;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SurvivorChecksTest {
  private static final long CLUSTER = 0xc1;
  private static final long OTHER = 0xa2;

  @ParameterizedTest
  @CsvSource({"VOTER, true", "STARTING, true", "WAITING, false", "REMOVED, false"})
  void aVoterThatOpensItsDataCountsAgainstARecovery(State state, boolean counts) {
    var other = new Member(OTHER, "n2", List.of(), List.of(), false, 2, 1);
    var status =
        StatusResponse.newBuilder()
            .setState(state)
            .setClusterId(CLUSTER)
            .setMemberId(OTHER)
            .build();
    assertEquals(counts, SurvivorChecks.votes(status, other, Identity.founder(1, CLUSTER, 0xa1)));
  }
}
