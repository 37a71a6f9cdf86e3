package dev.kelvin.store.model;

import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.journal.RevisionSkip;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The revisions that a cluster has left out when it went back in time, because its clients may know
 * them from the lost history. They count as compacted, while the revisions before them stay
 * readable. docs/internals/journal.md explains it.
 *
 * @param all the oldest first
 */
@NullMarked
public record RevisionSkips(List<RevisionSkip> all) {
  public static final RevisionSkips NONE = new RevisionSkips(List.of());

  /** They are a part of the row that each write of the store repeats. */
  private static final int MAX_SKIPS = 16;

  public static RevisionSkips of(JournalState journal) {
    return new RevisionSkips(journal.getSkipsList());
  }

  public boolean contains(long revision) {
    return endOf(revision) != revision;
  }

  /** Returns the first revision that is not skipped, from this one on. */
  public long endOf(long revision) {
    for (var skip : all) {
      if (skip.getLastRevision() < revision && revision < skip.getNextRevision()) {
        return skip.getNextRevision();
      }
    }
    return revision;
  }

  /**
   * Returns the end of the first skip that ends after a revision; 0 if there is none. Skips without
   * a change between them count as one.
   */
  public long endAfter(long revision) {
    return all.stream()
        .mapToLong(RevisionSkip::getNextRevision)
        .filter(end -> end > revision && !contains(end + 1))
        .findFirst()
        .orElse(0);
  }

  /** Returns the revision that so many changes have followed up to another one. */
  public long before(long revision, long changes) {
    long found = revision - changes;
    for (var skip : all.reversed()) {
      if (found < skip.getNextRevision() && skip.getNextRevision() <= revision) {
        found -= skip.getNextRevision() - skip.getLastRevision();
      }
    }
    return found;
  }

  /**
   * Returns what a compaction at a revision can have meant. Whoever names a skipped one has counted
   * back from a later one, so as many changes stay as were counted. The result can be negative.
   */
  public long meantByCompaction(long revision) {
    long end = endOf(revision);
    return end == revision ? revision : before(end, end - revision);
  }

  /**
   * Adds a skip to a journal, and drops those that are compacted.
   *
   * @return the revision up to which the store must be compacted
   */
  public static long add(JournalState.Builder journal, long compacted, long last, long next) {
    journal.addSkipsBuilder().setLastRevision(last).setNextRevision(next);
    int surplus = journal.getSkipsCount() - MAX_SKIPS;
    long compact =
        surplus > 0
            ? Math.max(compacted, journal.getSkips(surplus - 1).getNextRevision())
            : compacted;
    var kept =
        journal.getSkipsList().stream().filter(skip -> skip.getNextRevision() > compact).toList();
    journal.clearSkips().addAllSkips(kept);
    return compact;
  }
}
