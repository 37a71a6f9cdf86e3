package dev.kelvin.amnesia;

import dev.kelvin.proto.amnesia.SessionReport;
import dev.kelvin.proto.amnesia.TermStart;
import dev.kelvin.proto.amnesia.Watermark;
import dev.kelvin.raft.TermHistory;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows of one other member. A session is open when the other has echoed this
 * member's nonce, and has the same history. A message of Raft counts only with the stamp of an open
 * session. So none counts that was meant for an earlier process, or for other terms.
 */
@NullMarked
final class Session {
  static final long NEVER = Long.MIN_VALUE / 2;

  final long member;

  /** The last report; the default instance before the first. */
  SessionReport report = SessionReport.getDefaultInstance();

  /** The other's terms, as of that report. */
  private TermHistory terms = TermHistory.EMPTY;

  private long nonce;
  private boolean open;

  /** The stamp for messages to the other. The log's thread reads it, too. */
  private volatile long stamp;

  /** The own terms for which {@link #fork} was found; null if it is out of date. */
  private @Nullable TermHistory compared;

  private long fork;

  /** Whether the other has answered or refused a connection since the start. */
  boolean checked;

  /** Whether its last message came without a stamp: it runs a release without sessions. */
  boolean unstamped;

  /** Whether the witness has its current run, so that its promises can be added to that. */
  boolean witnessed;

  /** Whether both have committed entries that the other contradicts. */
  boolean conflicts;

  /** When a report last echoed the nonce, or a message came without a stamp. */
  long heardTick = NEVER;

  /** When anything last came from the other. */
  long usedTick = NEVER;

  long reportedTick = NEVER;
  Watermark reportedWatermark = Watermark.getDefaultInstance();
  boolean reportDue = true;

  Session(long member, long nonce) {
    this.member = member;
    renew(nonce);
  }

  /** Closes the session. It opens again when the other has echoed the new nonce. */
  void renew(long newNonce) {
    nonce = newNonce;
    // The other counts from an earlier number again, if it went back with its memory.
    report = report.toBuilder().clearNumber().build();
    open = false;
    witnessed = false;
    reportDue = true;
    stamp = nonce | 1;
  }

  void open() {
    open = true;
    reportDue = true;
  }

  boolean isOpen() {
    return open;
  }

  boolean isEchoed() {
    return report.getEcho() == nonce;
  }

  /** Whether the other has all that it needs to admit this member's messages. */
  boolean isSettled(long ownTermsHash) {
    return isEchoed()
        && (conflicts || report.getOpen())
        && report.getKnownTermsHash() == ownTermsHash;
  }

  /** Takes a report, unless it is outdated, or leaves out terms that are not known here. */
  boolean take(SessionReport next) {
    boolean sameNonce = next.getNonce() == report.getNonce();
    boolean sameTerms = next.getTermsHash() == report.getTermsHash();
    if (sameNonce && next.getNumber() <= report.getNumber()) {
      return false;
    }
    reportDue |= !sameNonce || !sameTerms;
    if (!sameTerms) {
      var told = new TermHistory(next.getTermsList().stream().map(Session::term).toList());
      if (hash(told) != next.getTermsHash()) {
        // Each of the two can be wrong about what the other knows, if one went back with its
        // memory.
        report = report.toBuilder().setKnownTermsHash(next.getKnownTermsHash()).build();
        return false;
      }
      terms = told;
      compared = null;
    }
    report = next;
    unstamped = false;
    return true;
  }

  private static TermHistory.Term term(TermStart start) {
    return new TermHistory.Term(start.getFirstIndex(), start.getTerm(), start.getId());
  }

  private static List<TermStart> starts(TermHistory history) {
    return history.terms().stream()
        .map(
            term ->
                TermStart.newBuilder()
                    .setFirstIndex(term.firstIndex())
                    .setTerm(term.number())
                    .setId(term.id())
                    .build())
        .toList();
  }

  /** It is 0 for no terms. */
  static long hash(TermHistory history) {
    long hash = 0;
    for (var term : history.terms()) {
      hash =
          (((hash + term.firstIndex()) * 1_000_003 + term.number()) * 1_000_003 + term.id())
              * 1_000_003;
    }
    return hash;
  }

  /** Begins the next report to the other. Messages from now on have the stamp that it implies. */
  SessionReport.Builder nextReport(TermHistory own, long ownHash) {
    if (open) {
      stamp = stamp(ownHash);
    }
    var next =
        SessionReport.newBuilder()
            .setNonce(nonce)
            .setEcho(report.getNonce())
            .setOpen(open)
            .setTermsHash(ownHash)
            .setKnownTermsHash(report.getTermsHash());
    return report.getKnownTermsHash() == ownHash ? next : next.addAllTerms(starts(own));
  }

  private long stamp(long senderTermsHash) {
    return (nonce ^ report.getNonce() ^ (senderTermsHash << 1)) | 1;
  }

  long stamp() {
    return stamp;
  }

  boolean admits(long shownStamp) {
    return open && shownStamp == stamp(report.getTermsHash());
  }

  /** See {@link TermHistory#fork}. */
  @SuppressWarnings("ReferenceEquality") // This runs for each message.
  long fork(TermHistory own) {
    if (own != compared) {
      compared = own;
      fork = own.fork(terms);
    }
    return fork;
  }

  boolean abstains() {
    return !unstamped && report.hasAbstention();
  }
}
