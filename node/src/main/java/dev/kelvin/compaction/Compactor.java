package dev.kelvin.compaction;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.ChangeReader;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Standbys;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * Compacts the store automatically, like etcd's {@code --auto-compaction-retention}.
 *
 * <p>By time: the compactor records the current revision ten times an hour, or ten times per
 * retention if that is shorter. When the process has run for the retention, it compacts the
 * revision that was current that long ago. It repeats this every hour, or every retention if that
 * is shorter. By revisions: the compactor checks every five minutes.
 *
 * <p>All members record revisions, but only the leader compacts. So a new leader knows how old its
 * revisions are. It continues at once if it has run for long enough. The proposal is a normal
 * compaction request without a term, because the age of a revision does not depend on who leads.
 *
 * <p>Everything runs on one executor. The owner calls {@link #step} on it at least ten times a
 * second.
 */
public final class Compactor {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final long HOUR = 3_600_000;

  /** Checks per interval. */
  private static final int LOOKS = 10;

  static final long REVISION_MILLIS = 300_000;

  private final AutoCompaction config;
  private final Replica replica;
  private final ChangeReader reader;
  private final Executor executor;
  private final LongSupplier clock;

  /** Milliseconds between compactions by time. */
  private final long interval;

  /** Milliseconds between checks. */
  private final long pause;

  /** The revision at each check within the retention, the oldest first. */
  private final ArrayDeque<Long> revisions = new ArrayDeque<>();

  /** Milliseconds after the last success until the next compaction is due. */
  private long wait;

  private long lastSuccess;
  private long lastRevision;
  private long nextLook;
  private boolean proposed;

  /**
   * @param clock milliseconds, monotonic
   */
  public Compactor(
      AutoCompaction config,
      Replica replica,
      ChangeReader reader,
      Executor executor,
      LongSupplier clock) {
    this.config = config;
    this.replica = replica;
    this.reader = reader;
    this.executor = executor;
    this.clock = clock;
    interval = Math.min(config.retention(), HOUR);
    pause = config.mode() == AutoCompaction.Mode.REVISION ? REVISION_MILLIS : interval / LOOKS;
    wait = config.retention();
    lastSuccess = clock.getAsLong();
    if (!config.off()) {
      look();
    }
  }

  /** Called on the executor. */
  public void step() {
    if (config.off() || proposed || clock.getAsLong() < nextLook) {
      return;
    }
    long revision = due();
    if (revision > 0
        && replica.status().role() == RaftStatus.Role.LEADER
        && Standbys.isPrimary(reader.journal())) {
      compact(revision);
    } else {
      look();
    }
  }

  /** Returns the revision to compact, or 0. */
  private long due() {
    long revision =
        switch (config.mode()) {
          case PERIODIC -> clock.getAsLong() - lastSuccess < wait ? 0 : revisions.getFirst();
          case REVISION ->
              Math.max(
                  0,
                  RevisionSkips.of(reader.journal()).before(reader.revision(), config.retention()));
          case SPACE, AUTO -> 0;
        };
    return revision == lastRevision ? 0 : revision;
  }

  private void look() {
    if (config.mode() == AutoCompaction.Mode.PERIODIC) {
      revisions.add(reader.revision());
      if (revisions.size() > config.retention() / pause + 1) {
        revisions.removeFirst();
      }
    }
    nextLook = clock.getAsLong() + pause;
  }

  private void compact(long revision) {
    // Only the first compaction waits for the whole retention.
    wait = interval;
    proposed = true;
    replica.propose(
        CommandKind.COMPACT,
        CompactionRequest.newBuilder().setRevision(revision).build().toByteArray(),
        executor,
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            if (outcome instanceof Outcome.Failed(var error) && !error.equals(ApiError.COMPACTED)) {
              ended(revision, error.text());
            } else {
              ended(revision, null);
            }
          }

          @Override
          public void failed(Replica.Failure failure) {
            ended(revision, failure.toString());
          }
        });
  }

  /**
   * @param trouble the reason for a failure; null if the revision is compacted, also by another
   *     request
   */
  private void ended(long revision, String trouble) {
    proposed = false;
    if (trouble == null) {
      lastRevision = revision;
      lastSuccess = clock.getAsLong();
      LOG.infof("compacted up to revision %d; automatic, keeps %s", revision, config);
    } else {
      LOG.warnf("revision %d not compacted, tried again in %d ms: %s", revision, pause, trouble);
    }
    look();
  }
}
