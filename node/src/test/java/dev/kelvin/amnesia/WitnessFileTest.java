package dev.kelvin.amnesia;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.log.SimDisk;
import dev.kelvin.proto.amnesia.Watermark;
import dev.kelvin.proto.amnesia.WitnessRecord;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WitnessFileTest {
  private static WitnessRecord record(long saves) {
    return WitnessRecord.newBuilder().addRuns(Watermark.newBuilder().setSaves(saves)).build();
  }

  @Test
  void aPowerLossLeavesTheLastSaveOrTheOneBefore() {
    for (int seed = 0; seed < 200; seed++) {
      var disk = new SimDisk(seed);
      var file = WitnessFile.open(disk);
      int saves = 1 + seed % 3;
      for (int save = 1; save <= saves; save++) {
        assertTrue(file.save(record(save)));
      }
      disk.failAfter(1);
      assertThrows(UncheckedIOException.class, () -> file.save(record(99)));
      disk.crash();
      var found = WitnessFile.open(disk).record();
      assertTrue(List.of(record(saves), record(99)).contains(found), "seed " + seed + ": " + found);
    }
  }

  @Test
  void aFullDiskDelaysOnlyTheFirstSave() {
    var disk = new SimDisk(1);
    var file = WitnessFile.open(disk);
    disk.capacity(100);
    assertFalse(file.save(record(1)));
    disk.capacity(1 << 20);
    assertTrue(file.save(record(2)));
    disk.capacity(0);
    assertTrue(file.save(record(3)));
    assertEquals(record(3), WitnessFile.open(disk).record());
  }

  @Test
  void theLargestRecordFits() {
    var high =
        Watermark.newBuilder()
            .setSaves(1L << 40)
            .setTerm(1L << 40)
            .setVote(-1)
            .setEntryIndex(1L << 60)
            .setEntryTerm(1L << 40)
            .setRun(1L << 40)
            .build();
    var random = new Random(1);
    var file = WitnessFile.open(new SimDisk(1));
    file.save(WitnessRecord.newBuilder().addRuns(high).build());
    for (int start = 0; start < 300; start++) {
      var witness = new Witness(file.record(), high, 100, random);
      witness.see(random.nextLong(), high.toBuilder().setRunId(-1).build());
      assertTrue(file.save(witness.record(high)));
    }
  }
}
