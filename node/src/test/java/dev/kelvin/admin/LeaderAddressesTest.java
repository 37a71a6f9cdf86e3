package dev.kelvin.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.admin.LeaderAddresses.Leader;
import dev.kelvin.admin.LeaderAddresses.Standing;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LeaderAddressesTest {
  private final Map<Long, Consumer<Optional<StatusResponse>>> asked = new HashMap<>();
  private final List<Optional<Leader>> told = new ArrayList<>();
  private Standing standing = new Standing(1, 5);
  private final LeaderAddresses leaders =
      new LeaderAddresses(
          () -> standing,
          () -> new ClusterState(7, List.of(member(1), member(2)), Set.of(), List.of()),
          (member, answer) -> asked.put(member.id(), answer));

  private static Member member(long id) {
    return new Member(id, "n" + id, List.of(), List.of(), false, id, 1);
  }

  private static Optional<Leader> leader(long id, String address) {
    return Optional.of(new Leader(id, "n" + id, address));
  }

  private void answer(long member, String address) {
    asked
        .remove(member)
        .accept(Optional.of(StatusResponse.newBuilder().setJsonAddress(address).build()));
  }

  @Test
  void aLeaderIsAskedOnceByAllWhoWaitAndThenRemembered() {
    leaders.ask(told::add);
    leaders.ask(told::add);
    answer(1, "a:1");
    leaders.ask(told::add);
    assertEquals(List.of(leader(1, "a:1"), leader(1, "a:1"), leader(1, "a:1")), told);
    assertEquals(Map.of(), asked);
  }

  @Test
  void whoAsksAfterAnElectionIsToldTheNewLeader() {
    leaders.ask(told::add);
    standing = new Standing(2, 6);
    leaders.ask(told::add);
    answer(1, "a:1");
    assertEquals(List.of(leader(1, "a:1")), told);
    answer(2, "b:2");
    assertEquals(List.of(leader(1, "a:1"), leader(2, "b:2")), told);
  }

  @Test
  void aLeaderThatDoesNotRespondIsNamedWithoutAddressAndAskedAgain() {
    leaders.ask(told::add);
    asked.remove(1L).accept(Optional.empty());
    assertEquals(List.of(leader(1, "")), told);
    leaders.ask(told::add);
    assertEquals(Set.of(1L), asked.keySet());
  }

  @Test
  void thereMayBeNoLeader() {
    standing = new Standing(0, 5);
    leaders.ask(told::add);
    assertEquals(List.of(Optional.empty()), told);
  }
}
