package dev.kelvin.raft;

/**
 * Handles the messages of the current term's leader. A follower appends entries (Raft paper, 5.3),
 * follows the commit index, and requests the installation of snapshots (Raft paper, 7). During an
 * installation it accepts no entries and no other snapshot.
 */
final class Followership {
  private final long member;
  private final RaftLog log;
  private final DurableTerm durable;
  private final Outbox out;
  private final Promises promises;

  private SnapshotMeta installing;
  private boolean installHandedOut;

  /** What a leader has last announced; null if nothing. */
  private Message.Synced leaderSynced;

  Followership(long member, RaftLog log, DurableTerm durable, Outbox out, Promises promises) {
    this.member = member;
    this.log = log;
    this.durable = durable;
    this.out = out;
    this.promises = promises;
  }

  void handle(Message.Heartbeat heartbeat) {
    log.commitTo(heartbeat.commit());
    out.send(
        new Message.HeartbeatResponse(
            member, heartbeat.from(), durable.term(), heartbeat.round(), log.persistedIndex()));
  }

  void handle(Message.Synced synced) {
    leaderSynced = synced;
  }

  /** Commits the entries of the current term that are durable both here and on the leader. */
  void commitSynced() {
    if (leaderSynced != null && leaderSynced.term() == durable.term() && installing == null) {
      long index = Math.min(leaderSynced.index(), log.persistedIndex());
      // Only this leader makes entries of this term, so the logs agree up to such an entry.
      if (index > log.commit() && log.matches(index, leaderSynced.term())) {
        log.commitTo(index);
      }
    }
  }

  void handle(Message.AppendRequest request) {
    if (installing != null) {
      return;
    }
    if (request.prevIndex() < log.commit()) {
      accept(request.from(), log.commit());
    } else if (log.matches(request.prevIndex(), request.prevTerm())) {
      log.appendAfterMatch(request.entries());
      long last = request.prevIndex() + request.entries().size();
      long commit = Math.min(request.commit(), last);
      // A request that brings only a new commit index needs no answer. A leader that misses an
      // acknowledgement asks again after its next heartbeat, and the index is not new then.
      boolean onlyCommit = request.entries().isEmpty() && commit > log.commit();
      log.commitTo(commit);
      if (!onlyCommit) {
        accept(request.from(), last);
      }
    } else {
      long hint = log.lastIndexOfTermAtMost(request.prevIndex(), request.prevTerm());
      promises.send(
          new Message.AppendResponse(
              member,
              request.from(),
              durable.term(),
              false,
              request.prevIndex(),
              hint,
              log.termOrZero(hint)));
    }
  }

  void handle(Message.InstallSnapshot install) {
    SnapshotMeta snapshot = install.snapshot();
    if (installing != null) {
      return;
    }
    if (snapshot.index() > log.commit()) {
      if (!log.matches(snapshot.index(), snapshot.term())) {
        installing = snapshot;
        return;
      }
      log.commitTo(snapshot.index());
    }
    accept(install.from(), log.commit());
  }

  /** Tells the leader that this log agrees with the leader's log up to this index. */
  void accept(long leader, long index) {
    promises.send(new Message.AppendResponse(member, leader, durable.term(), true, index, 0, 0));
  }

  /** Tells a leader of an earlier term the current term. */
  void refuse(long stale) {
    promises.send(new Message.AppendResponse(member, stale, durable.term(), false, 0, 0, 0));
  }

  /** Whether a snapshot is waiting to be installed or is being installed. */
  boolean installPending() {
    return installing != null;
  }

  /**
   * Hands out the snapshot to install, once. Returns null if there is none, or if writes must
   * finish first.
   */
  SnapshotMeta takeInstall() {
    // All waiting entries are written first, so that no write is in progress when the snapshot
    // replaces the log.
    if (installing == null || installHandedOut || !log.quiet()) {
      return null;
    }
    installHandedOut = true;
    return installing;
  }

  /** The snapshot has replaced the state machine and the log. */
  void installed(SnapshotMeta snapshot, TermHistory terms) {
    if (!snapshot.equals(installing) || !installHandedOut) {
      throw new IllegalStateException("installed " + snapshot + ", expected " + installing);
    }
    installEnded();
    log.restore(snapshot, terms);
  }

  /** The installation is over, with or without success. */
  void installEnded() {
    installing = null;
    installHandedOut = false;
  }
}
