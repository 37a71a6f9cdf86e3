package dev.kelvin.log;

import static dev.kelvin.log.SmallLog.all;
import static dev.kelvin.log.SmallLog.fresh;
import static dev.kelvin.log.SmallLog.open;
import static dev.kelvin.log.SmallLog.run;
import static dev.kelvin.log.SmallLog.same;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.raft.Entry;
import dev.kelvin.raft.HardState;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every file operation can be the last one of a process, also those of the start after it. */
class InterruptedLogTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNextStartFindsAllThatWasAcknowledged(boolean powerLoss) {
    boolean finished = false;
    for (int operations = 0; !finished; operations++) {
      var life = new Life(new SimDisk(operations));
      life.disk.failAfter(operations);
      try {
        life.live();
        finished = true;
      } catch (FatalLogException | UncheckedIOException e) {
        // It ended there.
      }
      life.end(powerLoss);
      if (DurableLog.exists(life.disk)) {
        life.check(life.restart(powerLoss), "ended after " + operations + " operations");
      }
    }
  }

  /** A log that meets everything a log can meet, and what it had acknowledged at any time. */
  private static final class Life {
    final SimDisk disk;
    DurableLog log;
    HardState promised = HardState.EMPTY;
    List<Entry> acknowledged = new ArrayList<>();
    long base;
    long cut;
    long resetTo = -1;

    Life(SimDisk disk) {
      this.disk = disk;
    }

    void live() {
      log = fresh(disk);
      write(new HardState(1, 1, 0), run(1, 40, 1, 200));
      log.prepareSpare();
      // Another leader's entries replace a suffix that begins in an earlier segment.
      write(new HardState(2, 3, 20), run(21, 40, 2, 200));
      cut(55);
      write(new HardState(2, 3, 60), run(61, 20, 2, 200));
      write(new HardState(3, 0, 80), run(81, 1, 3, 9000));
      cut(70);
      resetTo = 1000;
      log.reset(1000, 3);
      base = 1000;
      acknowledged.clear();
      write(new HardState(4, 1, 1000), run(1001, 40, 4, 200));
      cut(1030);
    }

    private void write(HardState hardState, List<Entry> entries) {
      int kept = (int) (entries.getFirst().index() - 1 - base);
      acknowledged.subList(kept, acknowledged.size()).clear();
      log.append(hardState, entries);
      log.sync();
      acknowledged.addAll(entries);
      promised = hardState;
    }

    private void cut(long index) {
      cut = index;
      log.truncatePrefix(index);
    }

    void end(boolean powerLoss) {
      disk.failAfter(Long.MAX_VALUE);
      if (powerLoss) {
        disk.crash();
      }
    }

    /** Starts that end after no operation, after one, after two... until one gets through. */
    DurableLog restart(boolean powerLoss) {
      for (int operations = 0; ; operations++) {
        disk.failAfter(operations);
        try {
          return open(disk);
        } catch (UncheckedIOException e) {
          end(powerLoss);
        }
      }
    }

    void check(DurableLog found, String when) {
      assertTrue(found.hardState().term() >= promised.term(), when);
      if (found.hardState().term() == promised.term()) {
        assertEquals(promised.vote(), found.hardState().vote(), when);
      }
      if (base != resetTo && found.lastIndex() == resetTo) {
        assertEquals(resetTo + 1, found.firstIndex(), when);
        return;
      }
      long last = base + acknowledged.size();
      assertTrue(found.lastIndex() >= last, when + ": the log ends at " + found.lastIndex());
      assertTrue(found.firstIndex() <= Math.max(cut, base) + 1, when);
      int gone = (int) (found.firstIndex() - 1 - base);
      same(
          acknowledged.subList(gone, acknowledged.size()),
          all(found).subList(0, acknowledged.size() - gone));
    }
  }
}
