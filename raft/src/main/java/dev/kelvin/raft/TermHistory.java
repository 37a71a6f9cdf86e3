package dev.kelvin.raft;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The recent terms of a log, without a gap. Members whose disks went back can use a term twice. So
 * each leader draws a random ID for its term, and two logs agree up to an index only if they have
 * the same term with the same ID there.
 *
 * @param terms the oldest first; the last one reaches to the end of the log
 */
@NullMarked
public record TermHistory(List<Term> terms) {
  public static final TermHistory EMPTY = new TermHistory(List.of());

  /** The result of {@link #fork} for histories that do not differ. */
  public static final long NO_FORK = Long.MAX_VALUE;

  private static final int MAX_TERMS = 256;

  /**
   * The entries of one term.
   *
   * @param firstIndex the first of them that is known
   * @param id 0 if it is not known, or if the leader drew none
   */
  public record Term(long firstIndex, long number, long id) {
    /** Whether both can be the term of the same leader. */
    public boolean matches(Term other) {
      return number == other.number && (id == other.id || id == 0 || other.id == 0);
    }
  }

  public TermHistory {
    terms = List.copyOf(terms);
  }

  /** Returns the history of a log of which only the last entry is known; index 0 for none. */
  public static TermHistory endingAt(long index, long term) {
    return index == 0 ? EMPTY : new TermHistory(List.of(new Term(index, term, 0)));
  }

  /** Returns the data of a leader's first entry. */
  static byte[] firstEntryData(long id) {
    return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
  }

  public boolean endsIn(long term) {
    return !terms.isEmpty() && terms.getLast().number == term;
  }

  /** Returns the history after the next entry: this object, unless the entry begins a term. */
  public TermHistory with(Entry entry) {
    if (endsIn(entry.term())) {
      return this;
    }
    boolean hasId = entry.kind() == EntryKind.NOOP && entry.data().length == Long.BYTES;
    long id = hasId ? ByteBuffer.wrap(entry.data()).getLong() : 0;
    var next = new ArrayList<>(terms.subList(terms.size() < MAX_TERMS ? 0 : 1, terms.size()));
    next.add(new Term(entry.index(), entry.term(), id));
    return new TermHistory(next);
  }

  /** Returns the history of the entries before an index. */
  TermHistory before(long index) {
    return new TermHistory(terms.stream().filter(term -> term.firstIndex < index).toList());
  }

  /** Returns the term of an entry; empty if the entry is older than this history. */
  public Optional<Term> at(long index) {
    return terms.reversed().stream().filter(term -> term.firstIndex <= index).findFirst();
  }

  /**
   * Returns the first index at which two logs are known to differ, if both are that long; or {@link
   * #NO_FORK}.
   */
  public long fork(TermHistory other) {
    return Stream.concat(terms.stream(), other.terms.stream())
        .mapToLong(Term::firstIndex)
        .filter(
            index ->
                at(index)
                    .flatMap(own -> other.at(index).filter(theirs -> !own.matches(theirs)))
                    .isPresent())
        .min()
        .orElse(NO_FORK);
  }
}
