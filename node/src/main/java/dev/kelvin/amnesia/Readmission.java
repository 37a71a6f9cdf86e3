package dev.kelvin.amnesia;

import dev.kelvin.raft.HardState;
import dev.kelvin.raft.Raft;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when a member that abstains has got back all that it may have promised. This is the
 * recovery of Viewstamped Replication (Liskov and Cowling, "Viewstamped Replication Revisited",
 * 4.3). All sessions are newer than the abstention, and so are their reports.
 */
@NullMarked
final class Readmission {
  /** The term whose leader has named {@link #lastIndex}; 0 for none. */
  private long term;

  /** The leader's last index at some time since the abstention began. */
  private long lastIndex;

  /**
   * @param synced the hard state that is durable
   * @param ownLastIndex what this member reports as the leader's last index
   */
  boolean isDue(Raft raft, HardState synced, long applied, long ownLastIndex, Voters voters) {
    var leader = voters.sessions().get(raft.leader());
    long named = ownLastIndex;
    boolean byAll = raft.leadsByAll();
    if (leader != null
        && leader.isOpen()
        && leader.report.getOpen()
        && leader.report.getTerm() == raft.term()) {
      named = leader.report.getLeaderLastIndex();
      byAll = leader.report.getLeadsByAll();
    }
    if (named == 0) {
      return false;
    }
    if (term != raft.term()) {
      term = raft.term();
      lastIndex = named;
    }
    boolean hasAll = applied >= lastIndex && synced.term() == term && synced.vote() != 0;
    // Otherwise it may have voted for the leader of a later term.
    return hasAll
        && (byAll || voters.majority(other -> other.isOpen() && other.report.getTerm() <= term));
  }
}
