package dev.kelvin.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class EverydayReportTest {
  @Test
  void theSummaryHasTheGeometricMeanAndTheSlowRows() {
    var report =
        new EverydayReport(
            List.of(
                new Timing("behind", 1, 1.2, 2, 4, 1.5),
                new Timing("level", 1, 1.1, 2, 0.16, 1.3)));
    var page = report.markdown();
    assertTrue(
        page.contains("| behind | 1.000 | 1.200 | 1.20 | 2.00 | 4.00 | 2.00 | 1.50 |"), page);
    assertTrue(page.contains("0.40 × etcd's CPU. It is more than a tenth slower in 1 of 2"), page);
    assertEquals(2, report.missed());
  }

  @Test
  void aTurnWithoutMeasurableCpuDoesNotSpoilTheMean() {
    var page = new EverydayReport(List.of(new Timing("", 1, 1, 1, 0, 1))).markdown();
    assertTrue(page.contains("0.01 × etcd's CPU"), page);
  }
}
