package dev.kelvin.space;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskPlanTest {
  @ParameterizedTest
  @CsvSource({
    // volume, quota: segment, log, memtables, reserve
    "100, 0, 2, 8, 4, 16",
    "512, 0, 8, 32, 16, 64",
    "2048, 0, 32, 128, 64, 256",
    "100000, 0, 64, 256, 3125, 256",
    "100000, 32, 2, 8, 4, 16",
    "100000, 256, 8, 32, 16, 64",
    "512, 8192, 8, 32, 16, 64"
  })
  void theSizesInMebibytesFollowTheVolumeOrTheQuota(
      long volume, long quota, long segment, long log, long memtables, long reserve) {
    var plan = DiskPlan.of(volume << 20, quota << 20);
    assertEquals(
        List.of(segment << 20, log << 20, memtables << 20, reserve << 20),
        List.of(
            plan.segmentBytes(),
            plan.logBytes(),
            plan.memtableBytes(),
            plan.reserveBytes(plan.segmentBytes(), plan.memtableBytes())));
  }
}
