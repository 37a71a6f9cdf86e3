package dev.kelvin.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.raft.TermHistory.Term;
import java.util.List;
import org.junit.jupiter.api.Test;

class TermHistoryTest {
  private static final Term FIRST = new Term(1, 1, 11);

  private static long fork(List<Term> one, List<Term> other) {
    long fork = new TermHistory(one).fork(new TermHistory(other));
    assertEquals(fork, new TermHistory(other).fork(new TermHistory(one)));
    return fork;
  }

  @Test
  void aTermThatWasUsedTwiceForksAtItsFirstEntry() {
    assertEquals(9, fork(List.of(FIRST, new Term(9, 2, 22)), List.of(FIRST, new Term(9, 2, 23))));
  }

  @Test
  void historiesForkWhereTheFirstOfThemLeavesTheSharedTerm() {
    assertEquals(5, fork(List.of(FIRST, new Term(9, 2, 22)), List.of(FIRST, new Term(5, 3, 33))));
  }

  @Test
  void whatIsNotKnownIsNoDifference() {
    var whole = List.of(FIRST, new Term(9, 2, 22), new Term(20, 3, 33));
    assertEquals(
        TermHistory.NO_FORK, fork(whole, List.of(new Term(15, 2, 0), new Term(20, 3, 33))));
    assertEquals(TermHistory.NO_FORK, fork(whole, List.of()));
  }

  @Test
  void onlyTheRecentTermsAreKept() {
    var history = TermHistory.EMPTY;
    for (long term = 1; term <= 300; term++) {
      history =
          history.with(
              new Entry(2 * term, term, EntryKind.NOOP, TermHistory.firstEntryData(-term)));
      history = history.with(new Entry(2 * term + 1, term, EntryKind.NOOP, new byte[0]));
    }
    assertEquals(new Term(90, 45, -45), history.terms().getFirst());
    assertEquals(new Term(600, 300, -300), history.terms().getLast());
  }
}
