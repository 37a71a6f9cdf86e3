package dev.kelvin.e2e;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Scenarios that share a cluster of one member, and leave its pod alone. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class OneMemberIT {
  @RegisterExtension static final Scenario SCENARIO = new Scenario();

  static final Cluster CLUSTER = new Cluster(SCENARIO, "demo");
  static final String SPEC = "{replicas: 1, storage: {size: 2Gi}}";

  @BeforeAll
  static void found() {
    Kubernetes.get().withOperator();
    CLUSTER.apply(SPEC);
    CLUSTER.awaitSettled(1);
  }

  @Nested
  @Order(1)
  class PodSecurity extends PodSecurityChecks {}

  @Nested
  @Order(2)
  class InvalidSpec extends InvalidSpecChecks {}

  @Nested
  @Order(3)
  class ServiceMonitor extends ServiceMonitorChecks {}
}
