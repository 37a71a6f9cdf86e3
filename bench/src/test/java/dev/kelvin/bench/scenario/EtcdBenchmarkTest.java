package dev.kelvin.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class EtcdBenchmarkTest {
  private static String report(String rate, String p99) {
    return """

        Summary:
          Total:\t1.2345 secs.
          Requests/sec:\t%s

        Latency distribution:
          95%% in 0.0100 secs.
          99%% in %s secs.
          99.9%% in 0.9999 secs.
        """
        .formatted(rate, p99);
  }

  @Test
  void aReportGivesItsRateAndLatency() {
    assertEquals(
        new EtcdBenchmark.Summary(8012.5, 12.5),
        EtcdBenchmark.Summary.parse(report("8012.5", "0.0125")));
  }

  @Test
  void ofTwoReportsTheSlowerCounts() {
    assertEquals(
        new EtcdBenchmark.Summary(100, 50),
        EtcdBenchmark.Summary.parse(report("100", "0.0125") + report("200", "0.05")));
  }

  @Test
  void aRunWithFailuresHasNoResult() {
    var output =
        report("100", "0.01") + "Error distribution:\n  [3]\tetcdserver: too many requests";
    assertThrows(IllegalStateException.class, () -> EtcdBenchmark.Summary.parse(output));
    assertThrows(IllegalStateException.class, () -> EtcdBenchmark.Summary.parse(""));
  }
}
