package dev.kelvin.raft;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.LongPredicate;

/** Calculates majorities. An empty group never has a majority. */
public final class Quorum {
  /** State of an election. */
  enum Verdict {
    PENDING,
    WON,
    LOST
  }

  private Quorum() {}

  /** Number of members that form a majority of {@code voters}. */
  public static int majority(int voters) {
    return voters / 2 + 1;
  }

  /** Whether a majority of the voters satisfies the predicate. */
  static boolean reached(Collection<Long> voters, LongPredicate yes) {
    int count = 0;
    for (long voter : voters) {
      if (yes.test(voter)) {
        count++;
      }
    }
    return count >= majority(voters.size());
  }

  /**
   * Highest index that a majority has reached (Raft paper, figure 2, rules for leaders).
   *
   * @param matches one index per voter. Only the first {@code count} elements are used, and this
   *     method sorts them.
   */
  static long committed(long[] matches, int count) {
    if (count == 0) {
      return 0;
    }
    Arrays.sort(matches, 0, count);
    return matches[count - majority(count)];
  }

  /** Result of an election from the votes received so far. */
  static Verdict verdict(int voters, int granted, int refused) {
    int majority = majority(voters);
    if (granted >= majority) {
      return Verdict.WON;
    }
    return voters - refused < majority ? Verdict.LOST : Verdict.PENDING;
  }
}
