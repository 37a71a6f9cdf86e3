package dev.kelvin.store.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.format.RevisionClock;
import dev.kelvin.proto.journal.JournalState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RevisionSkipsTest {
  @Test
  void skipsAgreeWithAListOfTheRevisionsThatExist() {
    var random = new Random(1);
    var journal = JournalState.newBuilder();
    var existing = new ArrayList<>(List.of(1L));
    var changes = new ArrayList<Long>();
    long compacted = 0;
    for (int round = 0; round < 40; round++) {
      for (int i = random.nextInt(4); i > 0; i--) {
        existing.add(existing.getLast() + 1);
        changes.add(existing.getLast());
      }
      long next = existing.getLast() + 2 + random.nextInt(20);
      compacted = RevisionSkips.add(journal, compacted, existing.getLast(), next);
      existing.add(next);

      var skips = RevisionSkips.of(journal.build());
      assertTrue(skips.all().size() <= 16);
      for (long revision = Math.max(1, compacted); revision <= next; revision++) {
        long from = revision;
        assertEquals(
            existing.stream().filter(at -> at >= from).findFirst().orElseThrow(),
            skips.endOf(from));
        long later = changes.stream().filter(at -> at > from).count();
        assertEquals(later, changes.stream().filter(at -> at > skips.before(next, later)).count());
      }
    }
    assertTrue(compacted > 0);
  }

  @Test
  void aCompactionAmongSkippedRevisionsKeepsAsManyChangesAsWereCounted() {
    var journal = JournalState.newBuilder();
    RevisionSkips.add(journal, 0, 50, 10_000);
    RevisionSkips.add(journal, 0, 10_010, 20_000);
    var skips = RevisionSkips.of(journal.build());

    assertEquals(20_000, skips.meantByCompaction(20_000));
    assertEquals(10_005, skips.meantByCompaction(20_000 - 5));
    assertEquals(40, skips.meantByCompaction(20_000 - 20));
    assertTrue(skips.meantByCompaction(20_000 - 1000) < 0);
    assertTrue(skips.meantByCompaction(51) < 0, "a revision of the lost history");
  }

  @Test
  void aLaterRestoreGoesOnBeyondAnEarlierOne() {
    long now = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    for (long highest : List.of(1L, 1_000_000_000L, 1L << 48)) {
      long first = RevisionClock.nextRevision(highest, now);
      assertTrue(first - highest >= RevisionClock.MIN_SKIP);
      assertTrue(RevisionClock.nextRevision(highest, now + 1000) > first + 100_000);
      assertEquals(highest + RevisionClock.MIN_SKIP, RevisionClock.nextRevision(highest, 0));
    }
  }
}
