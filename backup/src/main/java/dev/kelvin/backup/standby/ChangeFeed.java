package dev.kelvin.backup.standby;

import dev.kelvin.auth.AuthState;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.Chain;
import dev.kelvin.backup.restore.MismatchException;
import dev.kelvin.client.Client;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.Lineage;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.store.command.PageReplay;
import dev.kelvin.store.command.ReplayRequests;
import dev.kelvin.store.model.JournalPositions;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/** Sends a standby the changes that follow its position. */
@NullMarked
final class ChangeFeed {
  /** After this time, a standby that is far behind reports and compares before it goes on. */
  private static final Duration LONGEST_RUN = Duration.ofSeconds(30);

  private static final JournalPosition NO_LIMIT =
      JournalPositions.of(Long.MAX_VALUE, Long.MAX_VALUE, 0);

  private static final Progress LOCKED_OUT =
      Progress.newBuilder()
          .setReason(Reason.CLUSTER_REFUSED.code())
          .setMessage(
              "the primary has changed how root logs in; start kelvin standby follow with --user root and the primary's password")
          .build();

  /**
   * How a run has ended.
   *
   * @param position can be within a revision, which the standby then does not have
   * @param paused whether more changes may follow at once
   * @param fault what is wrong with the objects after the position
   */
  record Result(JournalPosition position, boolean paused, Optional<Condition> fault) {}

  private final Repository repository;
  private final Client client;

  /** Where the last run has ended, and what tells that history from others. */
  private JournalPosition end = NO_LIMIT;

  private Lineage lineage = Lineage.getDefaultInstance();

  /** Of the last record that was sent, and of the last one that has taken effect. */
  private long sequence;

  private long appliedSequence;
  private boolean paused;

  ChangeFeed(Repository repository, Client client) {
    this.repository = repository;
    this.client = client;
  }

  Result run(Timeline timeline, Standing standby) throws IOException {
    var position = standby.position();
    long markMillis = standby.status().getHistory().getLastMarkTimeMillis();
    if (!end.equals(position) || lineage.getMarkTimeMillis() != markMillis) {
      lineage = Lineage.newBuilder().setMarkTimeMillis(markMillis).build();
    }
    end = NO_LIMIT;
    sequence = position.getSequence();
    paused = false;
    var requests =
        new ReplayRequests(
            position.getRevision(),
            () -> ThreadLocalRandom.current().nextLong() | 1,
            request -> send(request, standby));
    if (standby.status().getMaxEventBytes() > 0) {
      requests.splitEventsBeyond(standby.status().getMaxEventBytes());
    }
    var pages = new PageReplay(position, requests);
    var chain = new Chain(repository, timeline);
    long deadlineNanos = System.nanoTime() + LONGEST_RUN.toNanos();
    Optional<Condition> fault;
    try {
      chain.read(
          position,
          lineage,
          page -> {
            boolean joined = pages.apply(page, NO_LIMIT, entry -> entry);
            paused = page.getThrough().getEvents() == 0 && System.nanoTime() - deadlineNanos > 0;
            return joined && !paused;
          });
      fault = chain.faults().stream().findFirst().map(Condition::of);
      end = paused ? NO_LIMIT : pages.position();
      lineage = chain.lineage();
    } catch (MismatchException e) {
      fault = Optional.of(new Condition(Reason.DAMAGED, String.valueOf(e.getMessage())));
    }
    requests.flush();
    return new Result(pages.position(), paused, fault);
  }

  private static boolean canLockOut(JournalRecord entry) {
    var change = entry.getUserChange();
    return change.hasEnable() || change.getUserChangePassword().getName().equals(AuthState.ROOT);
  }

  /** The records of a group take effect with its last request, which has none. */
  private void send(ReplayRequest.Builder request, Standing standby) {
    if (request.getGroup() == 0 || request.getPart() == 0) {
      appliedSequence = sequence;
    }
    request
        .setSourceClusterId(standby.timelineId())
        .getMirrorBuilder()
        .setAfterSequence(appliedSequence);
    if (!standby.status().getOwnRootPassword()
        && request.getRecordsList().stream().anyMatch(ChangeFeed::canLockOut)) {
      // The next report withdraws this, if there can be one.
      client.call(
          StandbyMethods.REPORT,
          LOCKED_OUT.toBuilder().setTimelineId(standby.timelineId()).build());
    }
    client.call(StandbyMethods.REPLAY, request.build());
    for (var entry : request.getRecordsList()) {
      sequence = Math.max(sequence, entry.getSequence());
    }
  }
}
