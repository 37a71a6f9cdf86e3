package dev.kelvin.store.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreSizesTest {
  @ParameterizedTest
  @CsvSource({
    "400, 50, 600, 0, true",
    "400, 70, 600, 0, false",
    "600, 50, 400, 0, false",
    "400, 10, 9000, 700, false",
    "300, 50, 9000, 700, false",
    "300, 40, 9000, 700, true",
    "1, 0, -50, 0, false"
  })
  void smallValuesAreKeptTwiceOnlyFarFromAnyLimit(
      long usedBytes, long indexBytes, long freeBytes, long quotaBytes, boolean expected) {
    var sizes = new StoreSizes(usedBytes, usedBytes, indexBytes, indexBytes, 0);
    assertEquals(expected, sizes.hasRoomForInlineValues(freeBytes, quotaBytes));
  }
}
