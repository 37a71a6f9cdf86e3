package dev.kelvin.amnesia;

import dev.kelvin.proto.amnesia.Watermark;
import dev.kelvin.raft.HardState;
import dev.kelvin.raft.TermHistory;
import java.util.Comparator;
import org.jspecify.annotations.NullMarked;

/** Makes and compares watermarks. Only those of one run can be compared. */
@NullMarked
final class Watermarks {
  private static final Comparator<Watermark> BY_ENTRY =
      Comparator.comparingLong(Watermark::getEntryTerm).thenComparingLong(Watermark::getEntryIndex);

  private static final Comparator<Watermark> BY_BALLOT =
      Comparator.comparingLong(Watermark::getTerm).thenComparing(mark -> mark.getVote() != 0);

  private Watermarks() {}

  static Watermark ofBallot(long term, long vote) {
    return Watermark.newBuilder().setTerm(term).setVote(vote).build();
  }

  static Watermark ofEntry(long index, TermHistory terms) {
    return Watermark.newBuilder()
        .setEntryIndex(index)
        .setEntryTerm(terms.at(index).map(TermHistory.Term::number).orElse(0L))
        .build();
  }

  static Watermark of(HardState state, long index, TermHistory terms) {
    return raise(ofEntry(index, terms), ofBallot(state.term(), state.vote()));
  }

  /** Returns the first watermark, raised in each respect in which the second is higher. */
  static Watermark raise(Watermark mark, Watermark other) {
    var ballot = BY_BALLOT.compare(other, mark) > 0 ? other : mark;
    var entry = BY_ENTRY.compare(other, mark) > 0 ? other : mark;
    return mark.toBuilder()
        .setSaves(Math.max(mark.getSaves(), other.getSaves()))
        .setTerm(ballot.getTerm())
        .setVote(ballot.getVote())
        .setEntryIndex(entry.getEntryIndex())
        .setEntryTerm(entry.getEntryTerm())
        .build();
  }

  /** Whether a watermark is at least as high as another in every respect. */
  static boolean covers(Watermark mark, Watermark other) {
    return raise(mark, other).equals(mark);
  }
}
