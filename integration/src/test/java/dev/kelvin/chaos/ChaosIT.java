package dev.kelvin.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A little of what {@code make chaos} does at length, and with fresh seeds. */
@Tag("slow")
class ChaosIT {
  /** Enough for a round with leases and tenants. */
  private static final int SECONDS = 60;

  private static final int ROUND_TRIP_MILLIS = 4;
  private static final Path DIRECTORY = Path.of("target", "chaos");

  @Test
  void everyKindOfFaultLeavesNoTrace() throws Exception {
    var chaos = new ChaosRun(8, SECONDS, ROUND_TRIP_MILLIS, DIRECTORY, false, System.out);
    assertEquals(List.of(), chaos.run());
    assumeTrue(chaos.linksCut(), "faults of links need root, ip and tc; the other faults passed");
  }
}
