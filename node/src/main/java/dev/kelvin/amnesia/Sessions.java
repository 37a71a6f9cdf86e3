package dev.kelvin.amnesia;

import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.proto.amnesia.Abstention;
import dev.kelvin.proto.amnesia.SessionReport;
import dev.kelvin.raft.Message;
import dev.kelvin.raft.Raft;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Opens and closes the sessions with the other members by their reports, and decides which of their
 * messages reach the Raft core.
 */
@NullMarked
final class Sessions {
  private final long self;
  private final Raft raft;
  private final Witness witness;
  private final RandomGenerator random;

  /** Only {@link #stamp} uses it on another thread. */
  final Map<Long, Session> all = new ConcurrentSkipListMap<>();

  Sessions(long self, Raft raft, Witness witness, RandomGenerator random) {
    this.self = self;
    this.raft = raft;
    this.witness = witness;
    this.random = random;
  }

  Session of(long member) {
    var known = all.get(member);
    return known != null
        ? known
        : all.computeIfAbsent(member, _ -> new Session(member, random.nextLong()));
  }

  long stamp(long to) {
    var session = all.get(to);
    return session == null ? 1 : session.stamp();
  }

  void close(Session session) {
    witnessAcknowledgements();
    session.renew(random.nextLong());
  }

  /** Closes all sessions but that with one member, which may be this one. */
  void closeAllBut(long member) {
    all.values().stream().filter(session -> session.member != member).forEach(this::close);
  }

  /** A leader knows sooner than a follower which committed entries that follower has. */
  void witnessAcknowledgements() {
    for (var peer : raft.status().peers()) {
      var session = all.get(peer.member());
      if (session != null && session.witnessed) {
        long index = Math.min(peer.match(), raft.commit());
        witness.raise(peer.member(), Watermarks.ofEntry(index, raft.terms()));
      }
    }
  }

  void receive(long from, SessionReport report, long now) {
    var session = of(from);
    session.usedTick = now;
    var before = session.report;
    if (!session.take(report)) {
      return;
    }
    if (session.isOpen() && report.getNonce() != before.getNonce()) {
      close(session);
    }
    if (report.hasAbstention() && !report.getAbstention().equals(before.getAbstention())) {
      // A candidate may hold a vote that the sender has forgotten. It drops that vote when it opens
      // a new session with this member, before it can count another.
      closeAllBut(from);
    }
    if (session.isEchoed()) {
      session.checked = true;
      session.heardTick = now;
      compare(session);
    }
  }

  private void compare(Session session) {
    var report = session.report;
    long fork = session.fork(raft.terms());
    session.conflicts = fork <= Math.min(raft.commit(), report.getCommit());
    if (session.conflicts) {
      // What it has seen of this member belongs to its own history.
      if (session.isOpen()) {
        close(session);
      }
      return;
    }
    var now = Watermarks.of(raft.hardState(), raft.lastIndex(), raft.terms());
    if (report.hasSeen()
        && witness.contradicts(report.getSeen(), now)
        && witness.abstention().isEmpty()) {
      witness.abstain(Abstention.Cause.WENT_BACK, session.member);
      raft.abstain(self, true);
      closeAllBut(self);
      return;
    }
    if (fork <= report.getCommit()) {
      discardFrom(fork, session);
    }
    if (!session.isOpen()) {
      session.open();
      raft.reconnected(session.member);
    }
    raft.abstain(session.member, session.abstains());
    if (report.getOpen() && report.hasOwn()) {
      witness.see(session.member, report.getOwn());
      session.witnessed = true;
    }
  }

  /** Returns whether this log ends before the index now. */
  private boolean discardFrom(long index, Session informant) {
    if (index <= raft.lastIndex() && index > raft.commit() && !raft.installPending()) {
      // A leader may count on these entries.
      closeAllBut(informant.member);
      raft.discardFrom(index);
    }
    return index > raft.lastIndex();
  }

  boolean admits(Consensus consensus, long now) {
    var message = consensus.message();
    var session = of(message.from());
    session.usedTick = now;
    if (consensus.stamp() == Consensus.UNSTAMPED) {
      if (!session.unstamped) {
        close(session);
        session.unstamped = true;
        session.checked = true;
        session.conflicts = false;
        raft.abstain(session.member, false);
      }
      session.heardTick = now;
      // Its sender would count the answers of a member that abstains.
      return witness.abstention().isEmpty();
    }
    if (!session.admits(consensus.stamp())) {
      return false;
    }
    return switch (message) {
      case Message.AppendRequest _, Message.Heartbeat _, Message.Synced _, Message.TimeoutNow _ ->
          message.term() < raft.term() || follows(message, session);
      case Message.VoteRequest request -> considers(request, session);
      case Message.VoteResponse response -> {
        if (response.granted() && !response.preVote()) {
          witnessVote(session, response.term(), self);
        }
        yield true;
      }
      default -> true;
    };
  }

  /** Leaves the core no entry that has the term and index of another one in the leader's log. */
  private boolean follows(Message ofLeader, Session session) {
    boolean hasOtherLeader =
        ofLeader.term() == raft.term() && raft.leader() != 0 && raft.leader() != ofLeader.from();
    return !hasOtherLeader && discardFrom(session.fork(raft.terms()), session);
  }

  private boolean considers(Message.VoteRequest request, Session session) {
    if (!request.preVote()) {
      witnessVote(session, request.term(), request.from());
    }
    long fork = session.fork(raft.terms());
    boolean lacksCommitted = fork <= Math.min(raft.commit(), request.lastIndex());
    return !lacksCommitted && (fork > request.commit() || discardFrom(fork, session));
  }

  private void witnessVote(Session session, long term, long vote) {
    if (session.witnessed) {
      witness.raise(session.member, Watermarks.ofBallot(term, vote));
    }
  }

  /** A snapshot has no stamp. The heartbeats of its sender have prepared the log. */
  boolean admits(Message.InstallSnapshot snapshot) {
    var session = of(snapshot.from());
    return session.unstamped
        ? witness.abstention().isEmpty()
        : session.isOpen() && session.fork(raft.terms()) > raft.lastIndex();
  }
}
