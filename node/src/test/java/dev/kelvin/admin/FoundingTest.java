package dev.kelvin.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.admin.Founding.Step;
import dev.kelvin.proto.care.State;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FoundingTest {
  private static final Set<State> MEMBER =
      EnumSet.of(State.STARTING, State.LEARNER, State.VOTER, State.DAMAGED);

  /** Whatever two other nodes answer, or if they are silent. */
  @Test
  void aNodeFoundsOnlyIfAllOthersAskToJoinAndJoinsIfOneIsAMember() {
    for (var a : State.values()) {
      for (var b : State.values()) {
        var expected =
            MEMBER.contains(a) || MEMBER.contains(b)
                ? Step.JOIN
                : a == State.JOINING && b == State.JOINING ? Step.FOUND : Step.WAIT;
        assertEquals(expected, Founding.decide(List.of(a, b)), a + " and " + b);
      }
    }
  }
}
