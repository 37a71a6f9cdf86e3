package dev.kelvin.amnesia;

import dev.kelvin.format.Feature;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.peer.Transport;
import dev.kelvin.proto.amnesia.Watermark;
import dev.kelvin.proto.amnesia.WitnessRecord;
import dev.kelvin.raft.HardState;
import dev.kelvin.raft.Message;
import dev.kelvin.raft.Raft;
import dev.kelvin.raft.RaftConfig;
import dev.kelvin.raft.TermHistory;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Stands between a Raft core and the other members, and keeps Raft's assumption true that no member
 * forgets. Only the raft loop may use it, except where a method says otherwise.
 */
@NullMarked
public final class AmnesiaGuard {
  /** How long a start waits for a silent voter, which may be a witness. In election timeouts. */
  private static final int CHECK_TIMEOUTS = 2;

  /** A member reports once in an election timeout, and is absent after so many. */
  private static final int ABSENT_TIMEOUTS = 3;

  private final RaftConfig config;
  private final Raft raft;
  private final StateMachine stateMachine;
  private final Transport transport;
  private final Supplier<HardState> synced;
  private final AmnesiaEvents events;
  private final Witness witness;
  private final Sessions sessions;
  private final Conflicts conflicts;
  private final RevisionSkipper skipper;
  private Readmission readmission = new Readmission();

  /** The voters that the start still waits for. Until then, no message of Raft counts. */
  private List<Session> unchecked;

  private volatile Standing standing = Standing.ORDINARY;
  private long now;
  private long reviewedTick = Session.NEVER;
  private boolean reviewDue = true;
  private boolean yielded;
  private long reports;
  private TermHistory reportedTerms = TermHistory.EMPTY;
  private long termsHash;

  /**
   * @param raft has had no input yet
   * @param synced returns the hard state that is durable
   * @param clockMillis the time since 1970, for skips of revisions
   */
  public AmnesiaGuard(
      RaftConfig config,
      Raft raft,
      StateMachine stateMachine,
      Transport transport,
      WitnessRecord stored,
      Supplier<HardState> synced,
      LongSupplier clockMillis,
      AmnesiaEvents events,
      RandomGenerator random) {
    this.config = config;
    this.raft = raft;
    this.stateMachine = stateMachine;
    this.transport = transport;
    this.synced = synced;
    this.events = events;
    var found = Watermarks.of(raft.hardState(), raft.lastIndex(), raft.terms());
    witness = new Witness(stored, found, config.electionTicks(), random);
    sessions = new Sessions(config.member(), raft, witness, random);
    conflicts = new Conflicts((ABSENT_TIMEOUTS + 1L) * config.electionTicks());
    skipper = new RevisionSkipper(config.member(), raft, clockMillis, events);
    unchecked =
        others().stream()
            .filter(member -> !member.learner() && hasSessions(member))
            .map(member -> sessions.of(member.id()))
            .toList();
    raft.abstain(config.member(), abstains());
    raft.allowCampaigns(unchecked.isEmpty() && !abstains());
    show(new Standing(witness.abstention(), 0, List.of(), List.of()));
  }

  private List<Member> others() {
    return stateMachine.cluster().members().stream()
        .filter(m -> m.id() != config.member())
        .toList();
  }

  private boolean abstains() {
    return witness.abstention().isPresent();
  }

  /** Any thread may call this. */
  public Standing standing() {
    return standing;
  }

  /** Gives a message the stamp of its session. Any thread may call this. */
  public Consensus stamp(Message message) {
    return new Consensus(message, sessions.stamp(message.to()));
  }

  /** Returns whether the core is to get a message. */
  public boolean admits(Consensus message) {
    return sessions.admits(message, now) && isChecked();
  }

  /** Returns whether the core is to get a snapshot. */
  public boolean admits(Message.InstallSnapshot snapshot) {
    return sessions.admits(snapshot) && isChecked();
  }

  private boolean isChecked() {
    if (!unchecked.isEmpty()
        && (now >= (long) CHECK_TIMEOUTS * config.electionTicks()
            || unchecked.stream().allMatch(session -> session.checked))) {
      unchecked = List.of();
    }
    return unchecked.isEmpty() && !yielded;
  }

  public void receive(PeerMessage.Session message) {
    sessions.receive(message.from(), message.report(), now);
    reviewDue = true;
  }

  /** A connection breaks when the machine at one of its ends is set back with its memory. */
  public void unreachable(long member) {
    var session = sessions.of(member);
    session.checked = true;
    if (session.isOpen()) {
      sessions.close(session);
    }
    reviewDue = true;
  }

  /** Reports the outcome of a save that {@link #step} has asked for. */
  public void saved(boolean success) {
    boolean abstained = abstains();
    witness.saved(success);
    if (abstained && !abstains()) {
      raft.abstain(config.member(), false);
      readmission = new Readmission();
      // The votes that it has given while it abstained must not count now.
      sessions.closeAllBut(config.member());
    }
    reviewDue = true;
  }

  /** Returns the record to save after the loops have stopped. */
  public WitnessRecord lastRecord() {
    sessions.witnessAcknowledgements();
    return witness.record(durable());
  }

  private Watermark durable() {
    return Watermarks.of(synced.get(), raft.hardState().commit(), raft.terms());
  }

  /**
   * Must be called after each batch of messages, before the core gets proposals and before its
   * messages are sent.
   *
   * @param tick the ticks since the start
   * @return a record to save; {@link #saved} must follow
   */
  @SuppressWarnings("ReferenceEquality") // This runs for each batch.
  public Optional<WitnessRecord> step(long tick, long applied) {
    now = tick;
    boolean newTerms = raft.terms() != reportedTerms;
    if (!reviewDue
        && !newTerms
        && !skipper.isOverdue()
        && now - reviewedTick < config.heartbeatTicks()) {
      return Optional.empty();
    }
    reviewDue = false;
    reviewedTick = now;
    if (newTerms) {
      reportedTerms = raft.terms();
      termsHash = Session.hash(reportedTerms);
      sessions.all.values().forEach(session -> session.reportDue = true);
    }
    var voters = voters();
    sessions.witnessAcknowledgements();
    long leaderLastIndex = skipper.settle(voters, stateMachine.cluster()) ? raft.lastIndex() : 0;
    if (abstains() && readmission.isDue(raft, synced.get(), applied, leaderLastIndex, voters)) {
      witness.readmit();
    }
    judge(voters);
    var durable = durable();
    report(voters, durable, leaderLastIndex);
    return witness.due(now, durable);
  }

  /** Also adjusts the sessions to the members. */
  private Voters voters() {
    var cluster = stateMachine.cluster();
    long heardSinceTick = now - (long) ABSENT_TIMEOUTS * config.electionTicks();
    sessions
        .all
        .values()
        .removeIf(
            session ->
                cluster.member(session.member).isEmpty() && session.usedTick < heardSinceTick);
    others().forEach(member -> sessions.of(member.id()));
    witness.forgetUnless(member -> !cluster.removed().contains(member));
    return new Voters(
        config.member(),
        abstains(),
        raft.status().membership().voters(),
        sessions.all,
        heardSinceTick);
  }

  private void judge(Voters voters) {
    raft.allowCampaigns(isChecked() && (voters.mayRemember() ? !abstains() : mayLeadByAll(voters)));
    show(standingAmong(voters));
    conflicts
        .winner(now, raft.commit(), voters)
        .ifPresent(
            winner -> {
              yielded = true;
              events.otherHistory(
                  winner.member,
                  Math.max(sharedRevision(winner), winner.report.getSharedRevision()));
            });
  }

  private boolean mayLeadByAll(Voters voters) {
    // While it is refilled, it passes through the time at which it was the only voter.
    boolean seemsAlone = standing.isRefilled() && voters.ids().size() == 1;
    return !seemsAlone && others().stream().allMatch(this::readsSkips);
  }

  /** Without a leader, the list of members learns of no upgrade and no rollback. */
  private boolean readsSkips(Member member) {
    var session = sessions.of(member.id());
    return session.isOpen()
        || member.incarnation() == 0
        || (hasSessions(member) && !session.unstamped);
  }

  private static boolean hasSessions(Member member) {
    return member.format() >= Feature.RESTORED_VOLUMES.commandVersion();
  }

  private Standing standingAmong(Voters voters) {
    boolean hasQuorum = voters.hasQuorum();
    var present = sessions.all.values().stream().filter(voters::isPresent).toList();
    long rival =
        present.stream()
            .filter(other -> other.conflicts && (!hasQuorum || yielded))
            .mapToLong(other -> other.member)
            .findFirst()
            .orElse(0);
    // Voters that are there take a moment to open their sessions.
    boolean waits = !hasQuorum && now >= (long) CHECK_TIMEOUTS * config.electionTicks();
    List<Long> absent = waits ? voters.without(_ -> true) : List.of();
    var abstaining =
        present.stream()
            .filter(
                other ->
                    !absent.isEmpty() && other.abstains() && voters.ids().contains(other.member))
            .map(other -> other.member)
            .toList();
    return abstains() || rival != 0 || !abstaining.isEmpty()
        ? new Standing(witness.abstention(), rival, abstaining, absent)
        : Standing.ORDINARY;
  }

  private void show(Standing next) {
    if (!next.equals(standing)) {
      standing = next;
      events.standing(next);
    }
  }

  /** Where two histories part, a term begins in at least one of them. */
  private long sharedRevision(Session rival) {
    return stateMachine.terms().revisionBefore(rival.fork(raft.terms()));
  }

  private void report(Voters voters, Watermark durable, long leaderLastIndex) {
    for (var session : sessions.all.values()) {
      boolean moved = !durable.equals(session.reportedWatermark);
      boolean isIdle =
          session.unstamped || (session.isSettled(termsHash) && !moved && !session.abstains());
      int intervalTicks = isIdle ? config.electionTicks() : config.heartbeatTicks();
      if (session.reportDue || now - session.reportedTick >= intervalTicks) {
        session.reportDue = false;
        session.reportedTick = now;
        session.reportedWatermark = durable;
        var report =
            session
                .nextReport(reportedTerms, termsHash)
                .setNumber(++reports)
                .setTerm(raft.term())
                .setCommit(raft.commit())
                .setLeaderLastIndex(leaderLastIndex)
                .setLeadsByAll(raft.leadsByAll());
        witness.own(durable).ifPresent(report::setOwn);
        witness.seen(session.member).ifPresent(report::setSeen);
        witness.abstention().ifPresent(report::setAbstention);
        // A member yields only to a quorum that counts it among the members.
        if (voters.hasQuorum() && stateMachine.cluster().member(session.member).isPresent()) {
          report.setVotersWithQuorum(voters.ids().size());
        }
        if (session.conflicts) {
          report.setSharedRevision(sharedRevision(session));
        }
        transport.send(new PeerMessage.Session(config.member(), session.member, report.build()));
      }
    }
  }
}
