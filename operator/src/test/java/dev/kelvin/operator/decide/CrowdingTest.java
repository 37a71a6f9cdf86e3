package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Placement.Domains;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrowdingTest {
  /** Each letter is a domain. A pod with a dash has none. */
  private static Domains domains(String ofPods, String usable) {
    return new Domains(
        IntStream.range(0, ofPods.length())
            .filter(i -> ofPods.charAt(i) != '-')
            .boxed()
            .collect(Collectors.toMap(i -> i, i -> ofPods.substring(i, i + 1))),
        usable.chars().mapToObj(Character::toString).collect(Collectors.toSet()));
  }

  private static Condition risk(
      String nodes, String usableNodes, String zones, String usableZones) {
    var given = Given.cluster(nodes.length());
    given.placement =
        new Placement(
            domains(nodes, usableNodes), domains(zones, usableZones), Set.of(), false, Map.of());
    assertTrue(given.condition(Condition.Type.READY).holds());
    return given.condition(Condition.Type.AT_RISK);
  }

  @ParameterizedTest
  @CsvSource({
    "abc, abc, xyz, xyz, NoRisk",
    "aba, abc, '', '', MajorityOnOneNode",
    "aba, c, '', '', MajorityOnOneNode",
    "aaa, abc, xxx, xyz, MajorityOnOneNode",
    "aaabc, '', '', '', MajorityOnOneNode",
    "aabbc, abcde, '', '', NoRisk",
    "a, abc, x, xyz, NoRisk",
    "aaa, a, '', '', NoRisk",
    "aba, ab, '', '', NoRisk",
    "a--, abc, '', '', NoRisk",
    "abc, abcd, xxy, xyz, MajorityInOneZone",
    "abc, abcd, xxy, xy, NoRisk",
    "abc, abcd, xxx, x, NoRisk"
  })
  void aMajorityInOnePlaceIsARiskIfItCanBeAvoided(
      String nodes, String usableNodes, String zones, String usableZones, String reason) {
    assertEquals(reason, risk(nodes, usableNodes, zones, usableZones).reason());
  }

  @Test
  void theMessageNamesThePlaceAndTheRemedy() {
    assertEquals(
        "a majority of its voters (demo-0, demo-2) is on the Kubernetes node a, whose loss would cost the quorum: while all members are healthy, delete the pod demo-2 (and first the claim data-demo-2, if its volume cannot move), so that it is scheduled elsewhere",
        risk("aba", "abc", "", "").message());
  }
}
