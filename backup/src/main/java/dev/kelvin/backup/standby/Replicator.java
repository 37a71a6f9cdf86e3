package dev.kelvin.backup.standby;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import com.google.common.base.Ascii;
import com.google.common.collect.Comparators;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.Course;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.Guards;
import dev.kelvin.client.Client;
import dev.kelvin.client.ServerException;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.standby.StandbyStatus;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Brings a standby up to its target, one round at a time. All that matters is in the cluster, so
 * the process can end at any point, and several can run at once. Not thread-safe.
 */
@NullMarked
final class Replicator {
  /** Between two listings of the whole target. Other rounds ask only for new changes. */
  private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(30);

  /** A snapshot can arrive before the changes that lead to it, and a listing can miss a merge. */
  private static final Duration STUCK_LIMIT = Duration.ofSeconds(6);

  /** A copy that has failed has downloaded a snapshot. */
  private static final Duration LONGEST_COPY_PAUSE = Duration.ofMinutes(10);

  private static final int MAX_MESSAGE_CHARS = 1000;

  /**
   * The outcome of a round.
   *
   * @param current whether the standby has all that the target had
   * @param trouble why it is not, or what else people should know
   */
  record Round(Standing standby, boolean current, Optional<Condition> trouble) {}

  /** The timeline that somebody has asked for, or 0, and whether to compare digests. */
  record Scope(long timelineId, boolean compares) {}

  private final Repository repository;
  private final RecordWatch watch;
  private final Client client;
  private final Scope scope;
  private final Consumer<String> log;
  private final ChangeFeed feed;
  private final DigestCheck digests;
  private final Guards guards;

  private TimelineSurvey survey =
      new TimelineSurvey(Course.Way.STAY, Timeline.of("", List.of()), Optional.empty());
  private Standing surveyed = new Standing(StandbyStatus.getDefaultInstance());
  private Instant nextSurvey = Instant.MIN;
  private Optional<JournalPosition> stuckAt = Optional.empty();
  private Instant stuckSince = Instant.MIN;

  /** The snapshots of the last copy that has failed, why, and when to try them again. */
  private List<BackupObject> failedSnapshots = List.of();

  private Condition copyFailure = new Condition(Reason.FAILED, "");
  private Duration copyPause = Duration.ZERO;
  private Instant nextCopy = Instant.MIN;

  Replicator(
      Repository repository,
      RecordWatch watch,
      Client client,
      Supplier<Client> clients,
      Scope scope,
      Consumer<String> log) {
    this.repository = repository;
    this.watch = watch;
    this.client = client;
    this.scope = scope;
    this.log = log;
    feed = new ChangeFeed(repository, client);
    guards = new Guards(repository);
    digests = new DigestCheck(repository, clients, log);
  }

  /** Has the next round list the whole target. */
  private void surveyNext() {
    nextSurvey = Instant.MIN;
  }

  /** Only a failure of the cluster causes an exception. */
  Round step() {
    var before = Standing.of(client);
    if (before.isPrimary()) {
      return new Round(before, false, Optional.empty());
    }
    boolean current = false;
    Optional<Condition> trouble;
    try {
      current = advance(before);
      trouble = survey.notice();
    } catch (ServerException e) {
      if (isOvertaken(e)) {
        return new Round(Standing.of(client), false, Optional.empty());
      }
      trouble = Optional.of(Condition.of(e));
    } catch (IOException | BackupException e) {
      surveyNext();
      trouble = Optional.of(Condition.of(e));
    }
    var after = Standing.of(client);
    trouble = trouble.or(() -> difference(after));
    return new Round(report(after, trouble), current, trouble);
  }

  /** Whether another process has fed or promoted the standby meanwhile. */
  static boolean isOvertaken(ServerException refusal) {
    return ApiError.REPLAY_CONFLICT.text().equals(refusal.getMessage())
        || ApiError.NOT_STANDBY.text().equals(refusal.getMessage());
  }

  private boolean advance(Standing standby) throws IOException {
    if (!list(standby)) {
      return false;
    }
    var timeline = survey.timeline();
    if (survey.way() == Course.Way.STAY) {
      return true;
    }
    guards.require(timeline, standby.status().getHistory(), true);
    if (survey.way() == Course.Way.COPY) {
      copy(standby, timeline, usable(standby, timeline));
      return false;
    }
    if (standby.progress().getDifferingRevision() != 0) {
      // It takes no more changes, or it would be ahead of each new snapshot.
      surveyNext();
      var mending = reaching(standby, timeline);
      if (!mending.isEmpty()) {
        copy(standby, timeline, mending);
      }
      return false;
    }

    var result = feed.run(timeline, standby);
    var reached = result.position();
    if (result.paused()) {
      return false;
    }
    if (!isBefore(reached, timeline.extent().through())) {
      return true;
    }
    getUnstuck(standby, timeline, result);
    return false;
  }

  /** Returns false if the role of the standby has changed meanwhile. */
  private boolean list(Standing standby) throws IOException {
    var known = survey.timeline();
    if (Instant.now().isBefore(nextSurvey) && standby.hasRoleOf(surveyed) && isQuiet(standby)) {
      var objects = new HashSet<>(known.all());
      objects.addAll(repository.changesFrom(known.id(), standby.position().getRevision()));
      survey = new TimelineSurvey(survey.way(), Timeline.of(known.id(), objects), survey.notice());
      return true;
    }
    var next = TimelineSurvey.of(repository, watch, client, standby, scope.timelineId());
    survey = next.orElse(survey);
    surveyed = standby;
    nextSurvey = next.isPresent() ? Instant.now().plus(SURVEY_INTERVAL) : Instant.MIN;
    return next.isPresent();
  }

  /** A demoted cluster goes on as soon as the record names its successor. */
  private boolean isQuiet(Standing standby) throws IOException {
    return survey.way() != Course.Way.STAY || isLast(standby);
  }

  private boolean isLast(Standing standby) throws IOException {
    var read = watch.records().read(standby);
    return read.current().isPresent() && read.endsWith(standby.state().getRecord());
  }

  /** Revisions never go back, because the standby's watchers would miss events. */
  private static List<BackupObject> reaching(Standing standby, Timeline timeline) {
    return timeline.snapshots().stream()
        .filter(snapshot -> snapshot.extent().end().revision() >= standby.position().getRevision())
        .toList();
  }

  private static List<BackupObject> usable(Standing standby, Timeline timeline) {
    var snapshots = reaching(standby, timeline);
    if (snapshots.isEmpty()) {
      throw timeline.snapshots().isEmpty()
          ? new BackupException(Reason.DAMAGED, "timeline " + timeline.id() + " has no snapshot")
          : new BackupException(
              Reason.NOT_COVERED,
              "timeline %s has no snapshot that has reached revision %d of this standby; if the primary has that revision, take one with kelvin backup save, and otherwise follow with a new cluster"
                  .formatted(timeline.id(), standby.position().getRevision()));
    }
    return snapshots;
  }

  /** The target has something beyond the standby, to which no changes lead. */
  private void getUnstuck(Standing standby, Timeline timeline, ChangeFeed.Result result)
      throws IOException {
    var position = result.position();
    surveyNext();
    if (!stuckAt.equals(Optional.of(position))) {
      stuckAt = Optional.of(position);
      stuckSince = Instant.now();
      return;
    }
    var later =
        timeline.snapshots().stream()
            .filter(snapshot -> isBefore(position, snapshot.extent().through()))
            .toList();
    if (!later.isEmpty()) {
      if (Instant.now().isAfter(stuckSince.plus(STUCK_LIMIT))) {
        copy(standby, timeline, later);
      }
      return;
    }
    var fault =
        result
            .fault()
            .orElse(
                new Condition(
                    Reason.DAMAGED,
                    "the changes after revision %d are missing".formatted(position.getRevision())));
    throw new BackupException(
        fault.reason(),
        fault.message()
            + (fault.reason() == Reason.DAMAGED
                ? "; the standby goes on from the next snapshot, which kelvin backup save takes now"
                : ""));
  }

  private void copy(Standing standby, Timeline timeline, List<BackupObject> snapshots)
      throws IOException {
    surveyNext();
    if (snapshots.equals(failedSnapshots) && Instant.now().isBefore(nextCopy)) {
      throw new BackupException(copyFailure.reason(), copyFailure.message());
    }
    var newest = snapshots.getLast();
    var text =
        "copying the snapshot at %s from timeline %s, %s"
                .formatted(newest.extent().end(), timeline.id(), Bytes.size(newest.bytes()))
            + (standby.hasData()
                ? ", in place of revision %d of timeline %s"
                    .formatted(standby.position().getRevision(), standby.timeline())
                : ", in place of all users, roles and tenants of the new cluster");
    if (!snapshots.equals(failedSnapshots)) {
      log.accept(text);
      report(standby, Optional.of(new Condition(Reason.COPYING, text)));
      copyPause = STUCK_LIMIT;
    }
    try {
      new SnapshotCopy(repository, client, log).run(standby, timeline, snapshots);
      failedSnapshots = List.of();
    } catch (IOException | BackupException | ServerException e) {
      if (e instanceof ServerException refusal && isOvertaken(refusal)) {
        throw e;
      }
      copyFailure = Condition.of(e);
      failedSnapshots = snapshots;
      nextCopy = Instant.now().plus(copyPause);
      if (copyFailure.reason() != Reason.TARGET_UNREACHABLE) {
        copyPause = Comparators.min(copyPause.multipliedBy(2), LONGEST_COPY_PAUSE);
      }
      throw e;
    } finally {
      digests.forget();
    }
  }

  private static Optional<Condition> difference(Standing standby) {
    return Optional.of(standby.progress().getDifferingRevision())
        .filter(revision -> revision != 0)
        .map(
            revision ->
                new Condition(
                    Reason.DIFFERS,
                    "the standby differs from the primary's digest of revision %d; it goes on from the next snapshot, which kelvin backup save takes now"
                        .formatted(revision)));
  }

  /** Tells the cluster what has changed, so that its status and its metrics show it. */
  private Standing report(Standing standby, Optional<Condition> trouble) {
    var known = standby.progress();
    var told =
        known.toBuilder()
            .setReason(trouble.map(condition -> condition.reason().code()).orElse(""))
            .setMessage(
                Ascii.truncate(
                    trouble.map(Condition::message).orElse(""), MAX_MESSAGE_CHARS, "..."));
    var timeline = survey.timeline();
    if (standby.hasData() && timeline.id().equals(standby.timeline())) {
      told.setCompleteMillis(
          Math.max(known.getCompleteMillis(), completeMillis(timeline, standby)));
      if (scope.compares()) {
        digests
            .step(timeline, standby)
            .ifPresent(
                found -> told.mergeFrom(found).setCheckedSequence(found.getCheckedSequence()));
      }
    }
    if (standby.isPrimary() || told.build().equals(known)) {
      return standby;
    }
    try {
      client.call(
          StandbyMethods.REPORT, told.setTimelineId(standby.state().getTimelineId()).build());
    } catch (ServerException e) {
      if (!isOvertaken(e)) {
        throw e;
      }
    }
    return Standing.of(client);
  }

  /** An idle primary stores no changes, but its backup notes the time once a minute. */
  private static long completeMillis(Timeline timeline, Standing standby) {
    return timeline.objects().stream()
        .map(object -> object.extent().mark())
        .filter(mark -> !isBefore(standby.position(), mark.getPosition()))
        .mapToLong(Mark::getTimeMillis)
        .filter(millis -> !Marks.isFuture(millis))
        .max()
        .orElse(0);
  }
}
