package dev.kelvin.e2e;

import static dev.kelvin.e2e.OneMemberIT.SCENARIO;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes and operator run where the restricted Pod Security Standard is enforced. */
abstract class PodSecurityChecks {
  @Test
  void kelvinRunsWhereUnrestrictedPodsAreRefused() {
    for (var namespace : List.of(SCENARIO.namespace(), Kubernetes.OPERATOR_NAMESPACE)) {
      var said =
          Kubernetes.get()
              .shell()
              .attempt(
                  "kubectl --namespace %s run other --image=%s"
                      .formatted(namespace, Kubernetes.image("node")));
      assertNotEquals(0, said.exit(), namespace);
      assertTrue(said.output().contains("violates PodSecurity \"restricted"), said.output());
    }
    System.out.println("restricted: " + Checker.start(SCENARIO, "demo").finish());
  }
}
