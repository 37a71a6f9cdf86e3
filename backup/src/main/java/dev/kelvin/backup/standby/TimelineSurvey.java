package dev.kelvin.backup.standby;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.Course;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.primary.Site;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.repository.Failovers;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.TimelineChoice;
import dev.kelvin.client.Client;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The timeline that a standby is to have, with its objects.
 *
 * @param notice what people should know, although the standby follows
 */
@NullMarked
record TimelineSurvey(Course.Way way, Timeline timeline, Optional<Condition> notice) {
  /**
   * Lists the target, and reads its record. It writes the first one if there is none.
   *
   * @param wantedId the timeline that somebody has asked for; or 0
   * @return empty if the role of the standby has changed meanwhile
   * @throws BackupException if there is nothing to follow
   */
  static Optional<TimelineSurvey> of(
      Repository repository, RecordWatch watch, Client client, Standing standby, long wantedId)
      throws IOException {
    var site = Site.of(client);
    var verdict = watch.look(site);
    if (!verdict.cluster().hasRoleOf(standby)) {
      return Optional.empty();
    }
    var all = repository.timelines();
    Optional<Condition> notice = Optional.empty();
    long guessedId = 0;
    if (verdict.records().isOpenTo(standby)) {
      var guessed = guess(repository, all, standby, wantedId);
      guessedId = Timeline.numberOf(guessed.id());
      notice = wantedId == 0 ? newer(repository, all, guessed) : notice;
      if (notice.isEmpty()) {
        try {
          watch.begin(site, verdict, guessedId);
          return Optional.empty();
        } catch (BackupException e) {
          e.rethrowUnless(Reason.TARGET_REFUSED);
          notice = Optional.of(Condition.of(e));
        }
      }
    }
    var course =
        Course.of(
            verdict,
            standby.hasOwnChanges() || guessedId == 0 ? wantedId : guessedId,
            (origin, cluster) -> LostChanges.after(origin, cluster, repository, client));
    var timeline =
        course.timelineId() == 0
            ? choose(repository, all, standby)
            : find(repository, all, standby, course.timelineId(), course.notice());
    return Optional.of(new TimelineSurvey(course.way(), timeline, notice.or(course::notice)));
  }

  /** Finds the timeline of the primary in a target without a record. */
  private static Timeline guess(
      Repository repository, List<Timeline> all, Standing standby, long wantedId)
      throws IOException {
    if (wantedId == 0 && !standby.hasData()) {
      return choose(repository, all, standby);
    }
    long id =
        new Failovers(repository).lastSuccessor(wantedId == 0 ? standby.timelineId() : wantedId);
    return find(repository, all, standby, id, Optional.empty());
  }

  private static Timeline choose(Repository repository, List<Timeline> all, Standing standby)
      throws IOException {
    // A backup of the new cluster itself may have begun too early.
    var others = all.stream().filter(any -> !any.id().equals(standby.timeline())).toList();
    if (others.isEmpty()) {
      throw new BackupException(
          Reason.NO_BACKUP, "there is no backup in " + repository.target().url() + " yet");
    }
    return new TimelineChoice(repository, others).choose(Optional.empty());
  }

  private static Timeline find(
      Repository repository,
      List<Timeline> all,
      Standing standby,
      long timelineId,
      Optional<Condition> notice) {
    var id = Timeline.idOf(timelineId);
    return all.stream()
        .filter(timeline -> timeline.id().equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                new BackupException(
                    timelineId == standby.timelineId() ? Reason.FOREIGN_TARGET : Reason.NO_BACKUP,
                    "%s has no backup of timeline %s, which this standby is to follow%s%s"
                        .formatted(
                            repository.target().url(),
                            id,
                            all.isEmpty() ? "" : "; it has " + TimelineChoice.describe(all),
                            notice.map(why -> "; " + why.message()).orElse(""))));
  }

  /** A restored cluster can be the new primary, or a copy beside it. Only a person knows. */
  private static Optional<Condition> newer(Repository repository, List<Timeline> all, Timeline own)
      throws IOException {
    var choice = new TimelineChoice(repository, all);
    return all.reversed().stream()
        .filter(other -> !other.id().equals(own.id()) && choice.descends(other, own))
        .findFirst()
        .map(
            other ->
                new Condition(
                    Reason.NEWER_TIMELINE,
                    "timeline %s was restored or recovered from %s; name that of the primary with --timeline"
                        .formatted(other.id(), own.id())));
  }
}
