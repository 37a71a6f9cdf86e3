package dev.kelvin.amnesia;

import dev.kelvin.raft.Quorum;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The voters as one member sees them at one moment.
 *
 * @param heardSinceTick a member that was not heard since then is absent
 */
@NullMarked
record Voters(
    long self, boolean abstains, Set<Long> ids, Map<Long, Session> sessions, long heardSinceTick) {
  boolean isPresent(Session session) {
    return session.heardTick >= heardSinceTick;
  }

  /** The other voters, without those that are present and satisfy a condition. */
  List<Long> without(Predicate<Session> condition) {
    return ids.stream().filter(id -> id != self && !satisfies(id, condition)).toList();
  }

  private boolean satisfies(long id, Predicate<Session> condition) {
    var session = sessions.get(id);
    return session != null && isPresent(session) && condition.test(session);
  }

  /** Whether a majority does not abstain, and is this member or satisfies a condition. */
  boolean majority(Predicate<Session> condition) {
    return isMajority(
        id -> id == self ? !abstains : satisfies(id, condition.and(other -> !other.abstains())));
  }

  /** Whether this member could elect a leader with others that share its history. */
  boolean hasQuorum() {
    return majority(session -> !session.conflicts);
  }

  /** Whether a majority may remember, if the absent voters do. */
  boolean mayRemember() {
    return isMajority(id -> id == self ? !abstains : !satisfies(id, Session::abstains));
  }

  private boolean isMajority(Predicate<Long> counts) {
    return ids.stream().filter(counts).count() >= Quorum.majority(ids.size());
  }
}
