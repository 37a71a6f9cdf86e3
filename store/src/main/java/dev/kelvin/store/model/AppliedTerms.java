package dev.kelvin.store.model;

import dev.kelvin.raft.Entry;
import dev.kelvin.raft.TermHistory;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The recent terms among the entries that a store has applied.
 *
 * @param revisions by the first index of a term, the revision before that entry
 */
@NullMarked
public record AppliedTerms(TermHistory history, Map<Long, Long> revisions) {
  /** Returns the terms of a store that knows nothing but its last entry. */
  public static AppliedTerms endingAt(Position applied) {
    return new AppliedTerms(TermHistory.endingAt(applied.index(), applied.term()), Map.of());
  }

  /** Returns the terms after the next entry: this object, unless the entry begins a term. */
  public AppliedTerms with(Entry entry, long revisionBefore) {
    if (history.endsIn(entry.term())) {
      return this;
    }
    var next = history.with(entry);
    var kept = new HashMap<>(revisions);
    kept.put(entry.index(), revisionBefore);
    kept.keySet().removeIf(index -> index < next.terms().getFirst().firstIndex());
    return new AppliedTerms(next, Map.copyOf(kept));
  }

  /** Returns the revision before an entry that begins a term; 0 for any other entry. */
  public long revisionBefore(long index) {
    return revisions.getOrDefault(index, 0L);
  }
}
