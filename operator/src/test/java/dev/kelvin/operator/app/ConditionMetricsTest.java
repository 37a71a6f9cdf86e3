package dev.kelvin.operator.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.decide.SampleFacts;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Clock;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ConditionMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final ConditionMetrics metrics = new ConditionMetrics(registry, Clock.systemUTC());

  private void tell(String status) {
    metrics.tell(
        "shop",
        "demo",
        Serialization.unmarshal(status, KvClusterStatus.class),
        SampleFacts.ofThreeThatDisagree());
  }

  private double condition(String type) {
    return registry.get("kelvin.cluster.condition").tag("type", type).gauge().value();
  }

  private double gauge(String name) {
    return registry.get("kelvin.cluster." + name).gauge().value();
  }

  @Test
  void whatIsUnknownIsNotMeasuredAsZero() {
    tell(
        "conditions: [{type: Available, status: Unknown}, {type: Ready, status: 'False'}, {type: Degraded, status: 'True'}]");
    assertEquals(Double.NaN, condition("Available"));
    assertEquals(0, condition("Ready"));
    assertEquals(1, condition("Degraded"));
    assertEquals(Double.NaN, gauge("voters"));
  }

  @Test
  void votersAndDisagreementsAreCounted() {
    tell("conditions: []\nmembers: [{role: Leader}, {role: Follower}, {role: Learner}]");
    assertEquals(3, gauge("spec.replicas"));
    assertEquals(2, gauge("voters"));
    assertEquals(2, gauge("ids"));
    assertEquals(1, gauge("other.histories"));
    metrics.undecided("shop", "demo");
    assertEquals(Double.NaN, gauge("voters"));
  }
}
