package dev.kelvin.operator.children;

import static dev.kelvin.operator.children.Built.CHILDREN;
import static dev.kelvin.operator.children.Built.cluster;
import static dev.kelvin.operator.children.Built.one;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PolicyTest {
  private static List<NetworkPolicyIngressRule> ingress(String spec, boolean open) {
    return CHILDREN.others(cluster(spec), 2, Set.of(), open).stream()
        .flatMap(c -> c instanceof NetworkPolicy p ? Stream.of(p) : Stream.empty())
        .findFirst()
        .orElseThrow()
        .getSpec()
        .getIngress();
  }

  @Test
  void onlyMembersAndTheOperatorReachThePeerPort() {
    var peer = ingress("{}", false).get(1);
    assertEquals(
        List.of("peer", "client"),
        peer.getPorts().stream().map(p -> p.getPort().getStrVal()).toList());
    assertEquals(2, peer.getFrom().size());
    var members = peer.getFrom().getFirst();
    assertNull(members.getNamespaceSelector());
    assertEquals(
        "demo", members.getPodSelector().getMatchLabels().get("app.kubernetes.io/instance"));
    var operator = peer.getFrom().get(1);
    assertEquals(
        "kelvin-operator",
        operator.getPodSelector().getMatchLabels().get("app.kubernetes.io/name"));
    assertEquals(
        Map.of("kubernetes.io/metadata.name", "kelvin-system"),
        operator.getNamespaceSelector().getMatchLabels());
  }

  @Test
  void podsInTheNamespacesOfTenantsAreClientsToo() {
    var from =
        ingress("{tenantNamespaces: [{name: app, prefix: /app/}]}", false).getFirst().getFrom();
    assertEquals(2, from.size());
    assertEquals(
        Map.of("kubernetes.io/metadata.name", "app"),
        from.getLast().getNamespaceSelector().getMatchLabels());
  }

  @Test
  void clientsArePodsOfTheNamespaceUnlessTheSpecNamesOthers() {
    var own = ingress("{}", false).getFirst();
    assertEquals(
        List.of("client", "http"),
        own.getPorts().stream().map(p -> p.getPort().getStrVal()).toList());
    assertEquals(1, own.getFrom().size());
    assertNull(own.getFrom().getFirst().getNamespaceSelector());
    assertEquals(Map.of(), own.getFrom().getFirst().getPodSelector().getMatchLabels());

    var named = ingress("{network: {from: [{namespaceSelector: {matchLabels: {team: a}}}]}}", true);
    assertEquals(
        Map.of("team", "a"),
        named.getFirst().getFrom().getFirst().getNamespaceSelector().getMatchLabels());
    // As in a NetworkPolicy, nobody named is everybody.
    assertEquals(List.of(), ingress("{network: {from: []}}", false).getFirst().getFrom());
    for (var exposed : List.of("client: {type: LoadBalancer}", "leader: {type: NodePort}")) {
      var rules = ingress("{services: {" + exposed + "}}", false);
      assertEquals(List.of(), rules.getFirst().getFrom());
      assertEquals(
          List.of("client", "http"),
          rules.getFirst().getPorts().stream().map(port -> port.getPort().getStrVal()).toList());
      assertEquals(ingress("{}", false).getLast(), rules.getLast(), "the peer port stays closed");
    }
  }

  @Test
  void theNetworkPolicyAdmitsTheClientsOfTheFirstRelease() {
    var released =
        Serialization.unmarshal(
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: demo-peers}
            spec:
              ingress:
              - ports: [{port: client}]
              - ports: [{port: peer}]
                from:
                - podSelector: {matchLabels: {app.kubernetes.io/name: kelvin}}
                - namespaceSelector: {}
                  podSelector: {matchLabels: {app.kubernetes.io/name: kelvin-operator}}
            """,
            NetworkPolicy.class);
    assertTrue(Policy.isOpen(released));
    assertEquals(List.of(), ingress("{}", true).getFirst().getFrom());
    var kept =
        CHILDREN.others(cluster("{}"), 2, Set.of(), true).stream()
            .flatMap(c -> c instanceof NetworkPolicy p ? Stream.of(p) : Stream.empty())
            .findFirst()
            .orElseThrow();
    assertTrue(Policy.isOpen(kept), "also in the next round");
    assertFalse(Policy.isOpen(one(NetworkPolicy.class, "demo-peers", "{}")));
  }

  @Test
  void prometheusReachesOnlyThePortForMetrics() {
    var rules = ingress("{metrics: {from: [{namespaceSelector: {matchLabels: {a: b}}}]}}", false);
    assertEquals(ingress("{}", false).getFirst(), rules.getFirst());
    assertEquals(
        Map.of("a", "b"),
        rules.getLast().getFrom().getFirst().getNamespaceSelector().getMatchLabels());
    assertEquals(
        List.of("metrics"),
        rules.getLast().getPorts().stream().map(p -> p.getPort().getStrVal()).toList());
  }

  @Test
  void tasksReachTheClientPortWhoeverElseMay() {
    var rule =
        ingress(
                "{bootstrap: {fromEtcd: {}}, network: {from: [{ipBlock: {cidr: 10.0.0.0/8}}]}}",
                false)
            .getLast();
    assertEquals(
        new Names("demo", "shop").taskSelector(),
        rule.getFrom().getFirst().getPodSelector().getMatchLabels());
    assertEquals(
        List.of("client"), rule.getPorts().stream().map(p -> p.getPort().getStrVal()).toList());
  }
}
