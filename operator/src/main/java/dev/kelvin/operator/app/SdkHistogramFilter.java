package dev.kelvin.operator.app;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import jakarta.inject.Singleton;

/**
 * Removes the buckets from the timers of the operator SDK. It has a timer for each cluster, and
 * each would have 69 buckets.
 */
@Singleton
class SdkHistogramFilter implements MeterFilter {
  @Override
  public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
    return id.getName().startsWith("operator.sdk.")
        ? DistributionStatisticConfig.builder().percentilesHistogram(false).build().merge(config)
        : config;
  }
}
