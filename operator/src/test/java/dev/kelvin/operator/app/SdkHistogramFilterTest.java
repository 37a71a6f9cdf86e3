package dev.kelvin.operator.app;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

class SdkHistogramFilterTest {
  @Test
  @SuppressWarnings("deprecation") // Quarkus uses this registry.
  void onlyTheTimersOfTheSdkLoseTheirBuckets() {
    var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    registry.config().meterFilter(new SdkHistogramFilter());
    for (var name : List.of("operator.sdk.reconcile", "kelvin.operator.round")) {
      Timer.builder(name).publishPercentileHistogram().register(registry);
    }
    var page = registry.scrape();
    assertFalse(page.contains("operator_sdk_reconcile_seconds_bucket"), page);
    assertTrue(page.contains("operator_sdk_reconcile_seconds_count"), page);
    assertTrue(page.contains("kelvin_operator_round_seconds_bucket"), page);
  }
}
