package dev.kelvin.runtime;

import dev.kelvin.amnesia.Standing;
import dev.kelvin.datadir.DataCheck;
import dev.kelvin.datadir.DivergenceException;
import dev.kelvin.log.CorruptLogException;
import dev.kelvin.log.FatalLogException;
import dev.kelvin.raft.LostEntriesException;
import dev.kelvin.raft.Message;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.raft.SnapshotMeta;
import dev.kelvin.replica.ReplicaEvents;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.UnknownFormatException;
import dev.kelvin.store.rocks.StoreException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jboss.logging.Logger.Level;

/**
 * Logs the events of a node: changes of leader and members, snapshots, trouble with the disk, fatal
 * errors.
 */
final class NodeLog {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private final String self;
  private final Object ending = new Object();
  private final Supplier<ClusterState> cluster;
  private final LongSupplier memberId;
  private final Consumer<ClusterState> changed;
  private final LongConsumer outvoted;

  /** The last reason logged for each member, so that retries do not log it again. */
  private final Map<Long, String> lastWords = new HashMap<>();

  private long leader;

  /** The term of a planned election that has no result yet; 0 if there is none. */
  private long transferTerm;

  /**
   * @param changed also called with the new members after each change
   * @param outvoted called with the last shared revision when another history has won
   */
  NodeLog(
      String self,
      Supplier<ClusterState> cluster,
      LongSupplier memberId,
      Consumer<ClusterState> changed,
      LongConsumer outvoted) {
    this.outvoted = outvoted;
    this.self = self;
    this.cluster = cluster;
    this.memberId = memberId;
    this.changed = changed;
  }

  private String name(long member) {
    var name = cluster.get().member(member).map(m -> m.name()).filter(n -> !n.isEmpty());
    var id = "%016x".formatted(member);
    return name.map(n -> n + " (" + id + ")").orElse(id);
  }

  /** Warns only of voters. A learner is added before it takes streams, and no quorum needs it. */
  synchronized void noStream(long member, String why) {
    if (!why.equals(lastWords.put(member, why))) {
      boolean learner = cluster.get().member(member).filter(Member::learner).isPresent();
      LOG.logf(learner ? Level.INFO : Level.WARN, "no stream to %s: %s", name(member), why);
    }
  }

  private synchronized void leader(long term, long now) {
    if (now == 0 && term == transferTerm) {
      LOG.infof("term %d: %s hands leadership over", term, name(leader));
      return;
    }
    transferTerm = 0;
    if (now == 0) {
      LOG.warnf("term %d: no leader (was %s)", term, name(leader));
    } else if (now == memberId.getAsLong()) {
      LOG.infof("term %d: this node leads", term);
    } else {
      LOG.infof("term %d: %s leads", term, name(now));
    }
    leader = now;
    // If a member fails again after this, the failure is logged again.
    lastWords.clear();
  }

  private synchronized void transferStarted(long term) {
    transferTerm = leader == 0 ? 0 : term;
  }

  /** A node that campaigns on its own has waited in vain for the result of a planned election. */
  private synchronized void campaigns(long term) {
    if (transferTerm != 0) {
      transferTerm = 0;
      leader(term, 0);
    }
  }

  /**
   * @param informant the member at whose address the recovered cluster answered
   */
  void superseded(long clusterId, long informant) {
    LOG.errorf(
        "cluster %016x was recovered without this member, says the node at the address of %s, so this member stops. To come back as a new member, have its data set aside (kelvin admin set-aside) or empty the directory, then join. To keep the old cluster instead, stop all nodes of the new one and restart this node",
        clusterId, name(informant));
  }

  ReplicaEvents events(Consumer<Throwable> fatal) {
    return new ReplicaEvents() {
      @Override
      public void roleChanged(RaftStatus.Role role, long term, String reason) {
        LOG.debugf("term %d: this node is %s: %s", term, role, reason);
        if (role == RaftStatus.Role.PRE_CANDIDATE) {
          campaigns(term);
        }
      }

      @Override
      public void transferStarted(long term) {
        NodeLog.this.transferStarted(term);
      }

      @Override
      public void overtaken() {
        LOG.warn("this node leads, but its disk does not keep up with the others: handing over");
      }

      @Override
      public void voteRefused(Message.VoteRequest request, String reason) {
        if (LOG.isDebugEnabled()) {
          LOG.debugf(
              "term %d: no %s for %s, whose log ends at entry %d of term %d: %s",
              request.term(),
              request.preVote() ? "pre-vote" : "vote",
              name(request.from()),
              request.lastIndex(),
              request.lastTerm(),
              reason);
        }
      }

      @Override
      public void probeStarted(long follower, long nextIndex, String reason) {
        if (LOG.isDebugEnabled()) {
          LOG.debugf("probing %s before entry %d: %s", name(follower), nextIndex, reason);
        }
      }

      @Override
      public void snapshotNeeded(long follower, long nextIndex) {
        if (LOG.isDebugEnabled()) {
          LOG.debugf(
              "%s needs a snapshot: the log does not have entry %d any more",
              name(follower), nextIndex);
        }
      }

      @Override
      public void standing(Standing standing) {
        if (standing.equals(Standing.ORDINARY)) {
          LOG.info("this member takes part in its cluster again");
        } else {
          LOG.warn(standing.text(NodeLog.this::name));
        }
      }

      @Override
      public void skipsRevisions() {
        LOG.warn(
            "the cluster has gone back in time, so it skips the revisions that clients may know");
      }

      @Override
      public void otherHistory(long winner, long sharedRevision) {
        LOG.errorf(
            "the cluster goes on with the history of %s, so this member sets its data aside",
            name(winner));
        outvoted.accept(sharedRevision);
      }

      @Override
      public void proposalsHeld() {
        LOG.debug("writes wait for a leader that takes them, or for disk space");
      }

      @Override
      public void leader(long term, long now) {
        NodeLog.this.leader(term, now);
      }

      @Override
      public void cluster(ClusterState now) {
        LOG.infof(
            "members: %s",
            now.members().stream()
                .map(
                    m ->
                        "%s %016x at %s%s"
                            .formatted(
                                m.name(),
                                m.id(),
                                String.join(",", m.peerUrls()),
                                m.learner() ? " (learner)" : ""))
                .collect(Collectors.joining("; ")));
        changed.accept(now);
      }

      @Override
      public void snapshotSent(long to, SnapshotMeta snapshot, boolean success) {
        if (success) {
          LOG.infof("sent a snapshot as of entry %d to %s", snapshot.index(), name(to));
        } else {
          LOG.warnf("could not send a snapshot to %s; will try again", name(to));
        }
      }

      @Override
      public void snapshotInstalled(SnapshotMeta snapshot) {
        LOG.infof("took over a snapshot as of entry %d", snapshot.index());
      }

      @Override
      public void snapshotNotInstalled(SnapshotMeta snapshot, Throwable cause) {
        LOG.errorf(
            cause,
            "cannot take over a snapshot as of entry %d; going on as before",
            snapshot.index());
      }

      @Override
      public void logTruncated(long firstIndex, long bytes) {
        LOG.infof("cut the log: it begins at entry %d, %d MiB", firstIndex, bytes >> 20);
      }

      @Override
      public void writesHang(boolean hang) {
        if (hang) {
          LOG.error(
              "the disk hangs: no write of the log was finished for at least an election timeout;"
                  + " another node leads meanwhile, if there is a quorum without this one");
        } else {
          LOG.info("the disk goes on: the log is written again");
        }
      }

      @Override
      public void waitsForSpace(String what, String why) {
        LOG.errorf("disk full: %s waits for space and goes on when there is some (%s)", what, why);
      }

      @Override
      public void hasSpaceAgain(String what) {
        LOG.infof("%s has disk space again and goes on", what);
      }

      @Override
      public void fatal(Throwable cause) {
        end(cause, fatal);
      }
    };
  }

  /** Several threads can meet the same fault. The first one ends the process, and says why. */
  private void end(Throwable cause, Consumer<Throwable> fatal) {
    synchronized (ending) {
      switch (cause) {
        // These are not defects of this program, so a stack trace would not help.
        case StoreException e ->
            LOG.fatalf(
                "%s cannot go on: %s; if a file is damaged, %s",
                self, e.getMessage(), DataCheck.REMEDY);
        case FatalLogException _,
            CorruptLogException _,
            UnknownFormatException _,
            LostEntriesException _,
            DivergenceException _,
            NoSuchFileException _ ->
            LOG.fatalf("%s cannot go on: %s", self, cause.getMessage());
        default -> LOG.fatalf(cause, "%s cannot go on: %s", self, cause.getMessage());
      }
      fatal.accept(cause);
    }
  }
}
