package dev.kelvin.raft;

/**
 * The current term and this member's vote in it, and whether both are durable. Each change that is
 * handed out for writing gets a mark. A completed write reports the mark up to which all changes
 * are durable.
 */
final class DurableTerm {
  private long term;
  private long vote;
  private HardState handedOut;
  private boolean changed;
  private long mark;
  private long durableMark;

  DurableTerm(HardState stored) {
    term = stored.term();
    vote = stored.vote();
    handedOut = stored;
  }

  long term() {
    return term;
  }

  long vote() {
    return vote;
  }

  /**
   * Enters a term, or votes in it. A term never decreases, and a vote never changes within its
   * term.
   */
  void set(long newTerm, long newVote) {
    if (newTerm < term || (newTerm == term && vote != 0 && vote != newVote)) {
      throw new IllegalStateException(
          "term " + term + ", vote " + vote + " cannot become " + newTerm + ", " + newVote);
    }
    if (newTerm != term || newVote != vote) {
      term = newTerm;
      vote = newVote;
      changed = true;
    }
  }

  /** Whether the term or the vote changed and {@link #take} has not handed out the change yet. */
  boolean changed() {
    return changed;
  }

  boolean durable() {
    return !changed && durableMark == mark;
  }

  /** The mark of the last change that {@link #take} handed out. */
  long mark() {
    return mark;
  }

  /**
   * Hands out the hard state for writing.
   *
   * @param commit index known to be committed. A new commit index alone does not cause a write, but
   *     is written along with other changes.
   * @return null if nothing changed since the last call
   */
  HardState take(long commit) {
    if (changed) {
      changed = false;
      mark++;
    }
    var latest = new HardState(term, vote, commit);
    if (latest.equals(handedOut)) {
      return null;
    }
    handedOut = latest;
    return latest;
  }

  /** All changes up to this mark are durable. */
  void durableUpTo(long done) {
    durableMark = Math.max(durableMark, done);
  }

  /** All changes that were handed out are durable. */
  void allDurable() {
    durableMark = mark;
  }
}
