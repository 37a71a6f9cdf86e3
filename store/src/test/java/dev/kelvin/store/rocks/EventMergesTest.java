package dev.kelvin.store.rocks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.store.rocks.EventMerges.Table;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventMergesTest {
  private static final List<Table> LAST =
      List.of(table(0, 9, 100), table(10, 19, 100), table(20, 29, 100), table(130, 200, 100));

  private static Table table(int first, int last, long bytes) {
    return new Table(new byte[] {(byte) first}, new byte[] {(byte) last}, bytes);
  }

  @Test
  void newEventsAreMergedWithNoOlderFile() {
    var flushed = List.of(table(201, 210, 70), table(211, 220, 70));
    assertEquals(140, EventMerges.largestBytes(List.of(flushed, List.of(), LAST)));
  }

  @Test
  void aSmallFileOfTombstonesTakesAllFilesThatItSpans() {
    var flushed = List.of(table(9, 12, 1), table(201, 210, 2));
    assertEquals(403, EventMerges.largestBytes(List.of(flushed, LAST, List.of())));
    assertEquals(3, EventMerges.largestBytes(List.of(flushed, List.of(), LAST)));
    var middle = List.of(table(0, 1, 1), table(2, 20, 5), table(21, 22, 1));
    assertEquals(305, EventMerges.largestBytes(List.of(List.of(), middle, List.of(), LAST)));
  }
}
