package dev.kelvin.amnesia;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether this member has to give its history up for that of another. A history with a
 * quorum wins. If all voters are there and none has a quorum, the longest wins.
 */
@NullMarked
final class Conflicts {
  private final long waitTicks;

  /** Since when this member has been losing without a break. */
  private long losingSinceTick = Session.NEVER;

  /**
   * @param waitTicks longer than it takes all members to notice who is absent
   */
  Conflicts(long waitTicks) {
    this.waitTicks = waitTicks;
  }

  /** Returns the session of a member whose history has won for long enough, and waits anew. */
  Optional<Session> winner(long now, long commit, Voters voters) {
    var winner =
        voters.sessions().values().stream()
            .filter(other -> other.conflicts && voters.isPresent(other))
            .filter(other -> wins(other, commit, voters))
            .findFirst();
    if (winner.isEmpty()) {
      losingSinceTick = Session.NEVER;
    } else if (losingSinceTick == Session.NEVER) {
      losingSinceTick = now;
    }
    if (winner.isEmpty() || now - losingSinceTick < waitTicks) {
      return Optional.empty();
    }
    losingSinceTick = now;
    return winner;
  }

  private static boolean wins(Session other, long commit, Voters voters) {
    int own = voters.hasQuorum() ? voters.ids().size() : 0;
    int theirs = other.report.getVotersWithQuorum();
    boolean higherId = other.member > voters.self();
    if (own > 0 || theirs > 0) {
      // Both can have one, if a copy is older than a change of the members.
      return theirs > own || (theirs == own && higherId);
    }
    long longer = other.report.getCommit() - commit;
    return voters.without(voter -> voter.report.getVotersWithQuorum() == 0).isEmpty()
        && (longer > 0 || (longer == 0 && higherId));
  }
}
