package dev.kelvin.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Placement.Domains;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementObserverTest {
  private static final String NODES = "/api/v1/nodes";

  private static String node(String name, String labels, String spec, String ready) {
    return "{kind: Node, apiVersion: v1, metadata: {name: %s, labels: {%s}}, spec: {%s}, status: {conditions: [{type: Ready, status: '%s'}]}}"
        .formatted(name, labels, spec, ready);
  }

  private static Placement look(FakeApiServer api, String rules) {
    var nodes =
        String.join(
            ",",
            node("a", "topology.kubernetes.io/zone: x, disk: ssd, cores: '8'", "", "True"),
            node(
                "b",
                "topology.kubernetes.io/zone: z, cores: '2'",
                "taints: [{key: k, effect: PreferNoSchedule}]",
                "True"),
            node("tainted", "", "taints: [{key: k, value: v, effect: NoSchedule}]", "True"),
            node("cordoned", "topology.kubernetes.io/zone: w", "unschedulable: true", "True"),
            node("dead", "", "", "Unknown"));
    api.put(NODES, "{kind: NodeList, apiVersion: v1, items: [%s]}".formatted(nodes));
    var pod =
        "---\n{kind: Pod, apiVersion: v1, metadata: {name: demo-%s}, spec: {nodeName: %s, %s}}";
    var pods =
        Stream.of(
                pod.formatted(0, "a", rules),
                pod.formatted(1, "cordoned", rules),
                pod.formatted(2, "null", rules))
            .map(yaml -> Serialization.unmarshal(yaml, Pod.class));
    return new PlacementObserver(api.client())
        .look("demo", pods.toList(), List.of(), Instant.EPOCH);
  }

  private static String usable(String rules) throws IOException {
    try (var api = new FakeApiServer()) {
      return String.join(" ", new TreeSet<>(look(api, rules).nodes().usable()));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                       | a b
          nodeSelector: {disk: ssd}                                | a
          tolerations: [{operator: Exists}]                        | a b tainted
          tolerations: [{key: k, value: v}]                        | a b tainted
          tolerations: [{key: k, value: w}]                        | a b
          tolerations: [{key: k, value: v, effect: NoExecute}]     | a b
          """)
  void onlyNodesThatWouldTakeThePodAreUsable(String rules, String expected) throws IOException {
    assertEquals(expected, usable(rules));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {matchExpressions: [{key: disk, operator: In, values: [ssd]}]}         | a
          {matchExpressions: [{key: disk, operator: NotIn, values: [ssd]}]}      | b
          {matchExpressions: [{key: disk, operator: Exists}]}                    | a
          {matchExpressions: [{key: disk, operator: DoesNotExist}]}              | b
          {matchExpressions: [{key: cores, operator: Gt, values: ["2"]}]}        | a
          {matchExpressions: [{key: cores, operator: Lt, values: ["8"]}]}        | b
          {}, {matchFields: [{key: metadata.name, operator: In, values: [b]}]}   | b
          """)
  void theNodeAffinityCounts(String terms, String expected) throws IOException {
    assertEquals(
        expected,
        usable(
            "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [%s]}}}"
                .formatted(terms)));
  }

  @Test
  void zonesNeedTheRightToListNodes() throws IOException {
    try (var api = new FakeApiServer()) {
      assertEquals(new Domains(Map.of(0, "x", 1, "w"), Set.of("x", "z")), look(api, "").zones());
      api.refuse("GET " + NODES, 403);
      assertEquals(
          new Placement(
              new Domains(Map.of(0, "a", 1, "cordoned"), Set.of()),
              Placement.UNKNOWN.zones(),
              Set.of(),
              false,
              Map.of()),
          look(api, ""));
    }
  }
}
