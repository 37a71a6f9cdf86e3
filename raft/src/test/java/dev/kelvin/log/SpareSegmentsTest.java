package dev.kelvin.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.HardState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareSegmentsTest {
  @ParameterizedTest
  @CsvSource({"false, 3", "true, 1"})
  void aTruncationKeepsItsFilesUnlessSpaceIsShort(boolean spaceIsShort, int spares)
      throws IOException {
    var disk = new SimDisk(1);
    try (var log =
        DurableLog.create(disk, new LogConfig(4 << 10, 0), new HardState(1, 0, 0), 0, 0)) {
      while (log.segments() < 5) {
        log.append(
            null, List.of(new Entry(log.lastIndex() + 1, 1, EntryKind.COMMAND, new byte[1000])));
      }
      log.truncatePrefix(log.baseWithin(8 << 10), spaceIsShort);
      assertEquals(spares, disk.list().stream().filter(name -> name.endsWith(".spare")).count());
    }
  }
}
