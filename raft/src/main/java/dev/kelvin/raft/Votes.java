package dev.kelvin.raft;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The votes received in one election or pre-vote. Votes of all members are kept, but only those of
 * voters are counted. So a membership change that is applied during the election takes effect at
 * once.
 */
final class Votes {
  private final Map<Long, Boolean> ballots = new HashMap<>();

  /** Records a vote. Only the first vote of a member counts. */
  void record(long member, boolean granted) {
    ballots.putIfAbsent(member, granted);
  }

  boolean granted(long member) {
    return ballots.getOrDefault(member, false);
  }

  /** Forgets all votes but that of one member. */
  void retain(long member) {
    ballots.keySet().retainAll(Set.of(member));
  }

  Quorum.Verdict verdict(Set<Long> voters) {
    int granted = 0;
    int refused = 0;
    for (Long voter : voters) {
      Boolean ballot = ballots.get(voter);
      if (ballot != null) {
        if (ballot) {
          granted++;
        } else {
          refused++;
        }
      }
    }
    return Quorum.verdict(voters.size(), granted, refused);
  }
}
