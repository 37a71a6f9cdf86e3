package dev.kelvin.amnesia;

import dev.kelvin.format.Feature;
import dev.kelvin.proto.amnesia.Abstention;
import dev.kelvin.proto.care.SkipRevisionsCommand;
import dev.kelvin.raft.Raft;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.ClusterState;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a leader skip revisions when clients may know a history that the cluster has lost: after an
 * election by all voters, and when a member has set another history aside.
 */
@NullMarked
final class RevisionSkipper {
  private final long self;
  private final Raft raft;
  private final LongSupplier clockMillis;
  private final AmnesiaEvents events;

  /** The term of the last skip that this member has proposed. */
  private long term;

  /** The abstentions for which that skip stands. */
  private Set<Long> covered = Set.of();

  /**
   * @param clockMillis the time since 1970
   */
  RevisionSkipper(long self, Raft raft, LongSupplier clockMillis, AmnesiaEvents events) {
    this.self = self;
    this.raft = raft;
    this.clockMillis = clockMillis;
    this.events = events;
  }

  /** Whether the next entry must be a skip. */
  boolean isOverdue() {
    return raft.leadsByAll() && term != raft.term();
  }

  /** Proposes a skip if one is due. Returns whether this member leads, and none is due any more. */
  boolean settle(Voters voters, ClusterState cluster) {
    if (!raft.isLeader()) {
      return false;
    }
    var setAside =
        voters.sessions().values().stream()
            .filter(voters::isPresent)
            .filter(Session::abstains)
            .map(session -> session.report.getAbstention())
            .filter(abstention -> abstention.getCause() == Abstention.Cause.OTHER_HISTORY)
            .map(Abstention::getId)
            .collect(Collectors.toSet());
    boolean isCovered =
        setAside.isEmpty() || (term == raft.term() && covered.containsAll(setAside));
    if (!isOverdue()
        && (isCovered
            || CommandCodec.refusal(Feature.RESTORED_VOLUMES.commandVersion(), cluster) != null)) {
      return true;
    }
    var skip = SkipRevisionsCommand.newBuilder().setTimeMillis(clockMillis.getAsLong()).build();
    var command =
        CommandCodec.standard().encode(CommandKind.SKIP_REVISIONS, self, 0, 0, skip.toByteArray());
    if (raft.propose(List.of(command)) != Raft.Accepted.YES) {
      return false;
    }
    term = raft.term();
    covered = setAside;
    events.skipsRevisions();
    return true;
  }
}
