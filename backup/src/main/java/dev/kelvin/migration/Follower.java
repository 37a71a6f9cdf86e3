package dev.kelvin.migration;

import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.MigrationStatus;
import dev.kelvin.store.command.ReplayRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Fills Kelvin and keeps it up to date. It changes nothing in etcd, and keeps no state of its own.
 */
final class Follower {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);

  /** In a row. With the default timeout, this is an outage of two minutes. */
  private static final int MAX_FAILURES = 20;

  /** For each 1,000 revisions that a watch gets, etcd reads all that it still lacks. */
  private static final long MAX_WATCHED_LAG = 100_000;

  private final Source source;
  private final Target target;
  private final Session session;
  private int failures;
  private long sourceRevision;
  private String lastReport = "";

  Follower(Source source, Target target) {
    this.source = source;
    this.target = target;
    session = target.side.session();
  }

  /**
   * Returns when the migration is over, and etcd renews no lease any more. Fails if a cluster does
   * not answer at first, or for long.
   */
  void run() throws IOException {
    follow();
    if (target.phase() == MigrationPhase.DONE) {
      new LeaseKeeper(source, target).runAsFollower();
    }
  }

  private void follow() throws IOException {
    if (isOver()) {
      return;
    }
    source.header();
    while (true) {
      try {
        if (step()) {
          return;
        }
      } catch (TransientException e) {
        if (++failures > MAX_FAILURES) {
          throw e;
        }
        report(e.getMessage() + "; trying again");
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private boolean isOver() {
    var phase = target.phase();
    return phase == MigrationPhase.DONE || phase == MigrationPhase.ABANDONED;
  }

  private boolean step() throws IOException {
    if (isOver()) {
      return true;
    }
    try {
      if (needsSnapshot(target.bind(source))) {
        copy();
      }
      watch(target.bind(source));
    } catch (FailedException e) {
      if (!isOver()) {
        throw e;
      }
    }
    return false;
  }

  private boolean needsSnapshot(MigrationStatus status) {

    long revision = Target.revision(status);
    return revision == 1
        || status.getState().getSourceRevision() - revision > MAX_WATCHED_LAG
        || source.isCompacted(revision);
  }

  private void copy() throws IOException {
    report("copying a snapshot of etcd");
    try (var file = source.snapshot()) {
      new SnapshotCopy(file, source, target).sendKeys(target.bind(source));
    }
  }

  private void watch(MigrationStatus status) {
    sourceRevision = status.getState().getSourceRevision();
    var requests = target.requests(status, () -> sourceRevision);
    long reportAt = System.nanoTime();
    boolean whole = true;
    try (var feed = new EventFeed(source.side, requests.revision() + 1)) {
      while (true) {
        var responses = feed.take(PAUSE);
        if (responses.isEmpty() && isOver()) {
          return;
        }
        for (var response : responses) {
          sourceRevision = Math.max(sourceRevision, response.getHeader().getRevision());
          response
              .getEventsList()
              .forEach(event -> requests.add(SnapshotCopy.event(event.getKv())));
          whole = !response.getFragment();
        }
        if (whole) {
          requests.endRevision();
        }
        requests.flush();
        if (whole && System.nanoTime() - reportAt >= 0) {
          sourceRevision = source.header().getRevision();
          report(
              "following: Kelvin has revision %d, %d behind etcd"
                  .formatted(requests.revision(), sourceRevision - requests.revision()));
          compactAsEtcd(requests);
          failures = 0;
          reportAt = System.nanoTime() + REPORT_PERIOD.toNanos();
        }
      }
    }
  }

  private void compactAsEtcd(ReplayRequests requests) {
    long compacted = Math.max(1, target.status().getHistory().getCompactRevision());
    long kept = source.firstKept(compacted, requests.revision());
    if (kept > compacted) {
      requests.add(SnapshotCopy.compaction(requests.revision(), kept));
    }
  }

  private void report(String text) {
    if (!text.equals(lastReport)) {
      lastReport = text;
      session.say(text);
    }
  }
}
