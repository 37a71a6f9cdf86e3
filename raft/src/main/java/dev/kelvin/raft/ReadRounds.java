package dev.kelvin.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Confirms a leader's linearizable reads (dissertation, 6.4). A round is a heartbeat to all members
 * with a number that is higher than all before. It serves the reads that were waiting when it was
 * first sent, at the read index of that moment. An answer to a round also counts for the earlier
 * ones.
 */
final class ReadRounds {
  /** A read, and the member that requested it. */
  record Read(long member, long context) {}

  private record Round(long number, long index, List<Read> served) {}

  private record Answer(long round, long persisted) {}

  private static final Answer NONE = new Answer(0, 0);

  /** Further reads are refused while this many are waiting. */
  static final int MAX_WAITING = 1 << 16;

  private List<Read> waiting = new ArrayList<>();

  /** The rounds in progress, the oldest first. */
  private final ArrayDeque<Round> rounds = new ArrayDeque<>();

  /** Each voter's answer to the newest round that it has answered. */
  private final Map<Long, Answer> acknowledged = new HashMap<>();

  /**
   * @return false if too many reads are waiting
   */
  boolean add(long member, long context) {
    if (waiting.size() >= MAX_WAITING) {
      return false;
    }
    waiting.add(new Read(member, context));
    return true;
  }

  /** Number of the newest round in progress; 0 if there is none. */
  long round() {
    return rounds.isEmpty() ? 0 : rounds.getLast().number;
  }

  boolean startable(int maxRounds) {
    return rounds.size() < maxRounds && !waiting.isEmpty();
  }

  void start(long number, long index) {
    rounds.add(new Round(number, index, waiting));
    waiting = new ArrayList<>();
  }

  /** Called when a voter has answered a heartbeat. */
  void acknowledge(long voter, long answered, long persisted) {
    if (answered <= round() && answered > answerOf(voter).round) {
      acknowledged.put(voter, new Answer(answered, persisted));
    }
  }

  private Answer answerOf(long voter) {
    return acknowledged.getOrDefault(voter, NONE);
  }

  /**
   * Returns the highest index that any other voter had written when it confirmed the oldest round;
   * -1 until all of them have done so.
   */
  long persistedByOthers(Set<Long> voters, long self) {
    long highest = 0;
    for (long voter : voters) {
      if (voter != self) {
        if (answerOf(voter).round < rounds.getFirst().number) {
          return -1;
        }
        highest = Math.max(highest, answerOf(voter).persisted);
      }
    }
    return highest;
  }

  /**
   * Whether a majority of the voters has confirmed the oldest round. The leader counts as well, if
   * it is a voter.
   */
  boolean confirmed(Set<Long> voters, long self) {
    var oldest = rounds.peek();
    return oldest != null
        && Quorum.reached(voters, voter -> voter == self || answerOf(voter).round >= oldest.number);
  }

  /** Index at which the reads of the oldest round are linearizable. */
  long index() {
    return rounds.getFirst().index;
  }

  /** Ends the oldest round and returns its reads. */
  List<Read> finish() {
    return rounds.remove().served;
  }

  /**
   * Ends all rounds and returns all reads, including those that were waiting for the next round.
   */
  List<Read> abandon() {
    var all = new ArrayList<Read>();
    while (!rounds.isEmpty()) {
      all.addAll(finish());
    }
    all.addAll(waiting);
    waiting = new ArrayList<>();
    return all;
  }
}
