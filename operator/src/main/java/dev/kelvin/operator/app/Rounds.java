package dev.kelvin.operator.app;

import dev.kelvin.error.ApiError;
import dev.kelvin.operator.act.Actor;
import dev.kelvin.operator.act.Actor.Outcome;
import dev.kelvin.operator.act.BackupRequests;
import dev.kelvin.operator.act.Objects;
import dev.kelvin.operator.act.Upkeep;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.decide.Decide;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.SizeLimit;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.observe.Memory;
import dev.kelvin.operator.observe.Observation;
import dev.kelvin.operator.observe.Observer;
import dev.kelvin.operator.report.AvailabilityStories;
import dev.kelvin.operator.report.MemberStories;
import dev.kelvin.operator.report.Records;
import dev.kelvin.operator.report.Reporter;
import dev.kelvin.operator.report.Story;
import dev.kelvin.operator.report.Words;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalInt;
import org.jboss.logging.Logger;

/**
 * Runs the rounds of clusters. One round observes a cluster, decides on a step, carries it out and
 * reports the status. Every round starts from scratch. A round may end at any point, because the
 * next one decides again from what it finds.
 *
 * <p>Rounds of different clusters may run at the same time. Rounds of one cluster must not.
 */
final class Rounds {
  private static final Logger LOG = Logger.getLogger("dev.kelvin.operator");

  /** The pause after a step. The next step can usually be decided at once. */
  private static final Duration SOON = Duration.ofMillis(100);

  /**
   * The pause while an operation is in progress. Nodes send no events, so the operator has to ask.
   */
  private static final Duration IN_FLIGHT = Duration.ofMillis(500);

  /** The longest pause while an operation makes no progress. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  private static final Duration REFUSED = Duration.ofSeconds(1);
  private static final Duration WAITING = Duration.ofSeconds(2);
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  /**
   * The API server also answers an eviction with this code while the disruption budget does not
   * allow it.
   */
  private static final int TOO_MANY_REQUESTS = 429;

  /**
   * How often a step may come too early before it counts as refused. The attempts are a second
   * apart.
   */
  private static final int PATIENCE = 20;

  private final Observer observer;
  private final Children children;
  private final UpgradeGate upgrades;
  private final Upkeep upkeep;
  private final BackupRequests backups;
  private final Actor actor;
  private final Reporter reporter;
  private final Faults faults;
  private final MeterRegistry metrics;
  private final ConditionMetrics conditions;
  private final Clock clock;
  private final SecureRandom random = new SecureRandom();

  Rounds(
      Observer observer,
      Children children,
      Upgrades upgrades,
      Upkeep upkeep,
      BackupRequests backups,
      Actor actor,
      Reporter reporter,
      Faults faults,
      MeterRegistry metrics,
      Clock clock) {
    this.observer = observer;
    this.children = children;
    this.upgrades = new UpgradeGate(upgrades, children.version());
    this.upkeep = upkeep;
    this.backups = backups;
    this.actor = actor;
    this.reporter = reporter;
    this.faults = faults;
    this.metrics = metrics;
    this.conditions = new ConditionMetrics(metrics, clock);
    this.clock = clock;
  }

  /** The state of one cluster that is kept between its rounds. */
  static final class Course {
    private final Memory memory = new Memory();
    private final Upkeep.Memory children = new Upkeep.Memory();
    private final Refusals refusals = new Refusals();
    private final AvailabilityStories availability = new AvailabilityStories();
    private OptionalInt budget = OptionalInt.empty();
    private String logged = "";
    private String told = "";
    private String refused = "";
    private String held = "";
    private String backupFailure = "";
    private Step step;
    private Instant since = Instant.MIN;
    private int repeats;
    private int failures;
    private boolean ready;

    /** Whether the condition Ready was true in the last round, and the status says so. */
    boolean isReady() {
      return ready;
    }
  }

  /**
   * Runs one round. If it fails, the failure is logged and the next round tries again.
   *
   * @param watched child objects of the cluster, as the watches show them
   * @return time until the next round; empty if the cluster does not exist any more
   */
  Optional<Duration> run(
      String namespace, String name, Collection<? extends HasMetadata> watched, Course course) {
    var where = namespace + "/" + name;
    course.ready = false;
    var timer = Timer.start(metrics);
    try {
      var next = round(namespace, name, where, watched, course);
      return next.map(n -> course.failures == 0 ? n : max(n, pause(course.failures)));
    } catch (InterruptedException e) {
      // The operator stops. The client of Kubernetes reports this with an exception of its own.
      Thread.currentThread().interrupt();
      return Optional.of(IDLE);
    } catch (KubernetesClientException | IllegalArgumentException e) {
      if (Thread.currentThread().isInterrupted()) {
        return Optional.of(IDLE);
      }
      if (Objects.hasChanged(e)) {
        LOG.debugf("%s: was decided on what is no more: %s", where, Words.of(e));
        return Optional.of(IN_FLIGHT);
      }
      failed(course);
      log(course, where, "failed: " + Words.of(e), Logger.Level.WARN);
      return Optional.of(pause(course.failures));
    } catch (RuntimeException | Error e) {
      // This is a bug in the operator, so the log needs the stack trace. Errors are caught too: the
      // SDK would never run a round of this cluster again after an Error.
      failed(course);
      LOG.errorf(e, "%s: failed", where);
      return Optional.of(pause(course.failures));
    } finally {
      timer.stop(metrics.timer("kelvin.operator.round"));
    }
  }

  private void failed(Course course) {
    course.failures++;
    metrics.counter("kelvin.operator.errors").increment();
  }

  private static Duration max(Duration a, Duration b) {
    return a.compareTo(b) > 0 ? a : b;
  }

  static Duration pause(int failures) {
    long millis = 500L << Math.min(failures, 10);
    return millis < LONGEST_PAUSE.toMillis() ? Duration.ofMillis(millis) : LONGEST_PAUSE;
  }

  private Optional<Duration> round(
      String namespace,
      String name,
      String where,
      Collection<? extends HasMetadata> watched,
      Course course)
      throws InterruptedException {
    var cluster = observer.read(namespace, name);
    if (cluster.isEmpty()) {
      return Optional.empty();
    }
    if (!cluster.get().unreadable().isEmpty()) {
      var why = cluster.get().unreadable();
      log(course, where, "cannot be read: " + why, Logger.Level.WARN);
      undecided(
          cluster.get(),
          "SpecUnreadable",
          "the spec cannot be read, and nothing is done until it can: " + why,
          clock.instant());
      return Optional.of(IDLE);
    }
    var recorded = withRecords(cluster.get(), course);
    // This comes before the observation, because a webhook may be slow, and the step has to follow
    // the observation at once.
    if (!Effective.of(recorded).paused()) {
      tend(course, where, recorded, watched);
    }
    var looked = observer.look(recorded, children, course.memory);
    var now = clock.instant();
    var upgrade = upgrades.reasonToWait(where, looked, now);
    if (!upgrade.isEmpty() && !upgrade.equals(course.held) && upgrades.isHeld(now)) {
      course.held = upgrade;
      tell(course, looked.cluster(), new Story("UpgradeHeld", upgrade, true), upgrade, now);
    }
    // While the upgrade has to wait, the cluster keeps the image that it has.
    var seen = upgrade.isEmpty() ? looked : looked.running(looked.presentImage().orElseThrow());
    var facts = facts(seen, course, upgrade, now);
    var decision = Decide.decide(facts, now);
    course.budget = OptionalInt.of(decision.budget());
    if (SizeLimit.fits(facts)) {
      course.children.limitSize();
    }
    var step = decision.step();
    faults.before(step);
    var next = next(course, decision, now);
    boolean failed = false;
    var outcome = new Outcome(seen.cluster(), facts.recorded());
    try {
      outcome = actor.act(seen, facts, decision, now);
      course.memory.done(step);
      done(course, where, seen.cluster(), facts, step, now);
    } catch (AdminException e) {
      metrics.counter("kelvin.operator.refusals").increment();
      course.memory.refused(step, e);
      var message = told(facts, step) + ": " + e.getMessage();
      if (step.canWait()) {
        course.refusals.add(step, message, now);
        log(course, where, message, Logger.Level.WARN);
      } else if (isEarly(course, e)) {
        log(course, where, message, Logger.Level.INFO);
        next = REFUSED;
      } else {
        refused(course, where, seen.cluster(), message, now);
        next = REFUSED;
      }
    } catch (RuntimeException e) {
      if (Objects.hasChanged(e) || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      var message = told(facts, step) + ": " + Words.of(e);
      if (isEarly(course, e)) {
        log(course, where, message, Logger.Level.INFO);
        next = REFUSED;
      } else if (step.canWait() && Refusals.isOne(e)) {
        course.refusals.add(step, message, now);
        log(course, where, message, Logger.Level.WARN);
      } else {
        failed = true;
        failed(course);
        refused(course, where, seen.cluster(), message, now);
        if (step instanceof Step.MarkFounding && Refusals.isOne(e)) {
          // Nothing continues without the marks, so the status has to say why they are missing.
          course.refusals.add(step, message, now);
        }
      }
    }
    faults.after(step);
    var reported = reporter.status(outcome.cluster(), facts, outcome.recorded(), decision, now);
    course.ready = decision.holds(Condition.Type.READY);
    if (!failed) {
      course.failures = 0;
    }
    conditions.tell(namespace, name, reported.getStatus(), facts);
    upgrades.report(where, seen.cluster(), decision, upgrade.isEmpty(), now);
    for (var condition : decision.conditions()) {
      // The step may have written these conditions already.
      var news = Story.of(seen.cluster().getStatus(), condition);
      news.ifPresent(s -> tell(course, seen.cluster(), s, s.reason() + s.message(), now));
    }
    for (var story : MemberStories.of(seen.cluster().getStatus(), reported.getStatus(), facts)) {
      tell(course, seen.cluster(), story, story.message(), now);
    }
    course
        .availability
        .of(seen.cluster().getStatus(), reported.getStatus(), facts, step, now)
        .forEach(story -> tell(course, seen.cluster(), story, story.message() + now, now));
    boolean stopping = facts.wanted().hibernate() && !decision.holds(Condition.Type.AVAILABLE);
    if (step instanceof Step.Wait && !facts.wanted().paused() && !stopping) {
      tendBackups(course, where, seen, now);
    }
    return Optional.of(next);
  }

  /** A failure does not delay the next round, because the cluster needs no KvBackup. */
  private void tendBackups(Course course, String where, Observation seen, Instant now) {
    try {
      backups.tend(seen.tasks(), now);
      course.backupFailure = "";
    } catch (KubernetesClientException e) {
      if (!course.backupFailure.equals(Words.of(e))) {
        course.backupFailure = Words.of(e);
        LOG.warnf(
            "%s: KvBackups need their resource type and the rights to it: %s",
            where, course.backupFailure);
      }
    }
  }

  /** Whether a step was refused for a reason that usually passes within seconds. */
  private static boolean isEarly(Course course, Exception refusal) {
    return course.repeats < PATIENCE
        && switch (refusal) {
          case AdminException e -> e.is(ApiError.LEARNER_NOT_READY);
          case KubernetesClientException e -> e.getCode() == TOO_MANY_REQUESTS;
          default -> false;
        };
  }

  private void tend(
      Course course, String where, KvCluster cluster, Collection<? extends HasMetadata> watched) {
    int budget = course.budget.orElseGet(() -> Upkeep.budget(cluster, watched));
    var restored =
        upkeep.look(cluster, watched, budget, observer.extensions(), course.children, clock);
    if (!restored.isEmpty()) {
      var message = "was gone or changed, and is restored: " + String.join(", ", restored);
      LOG.infof("%s: %s", where, message);
      var story = new Story("ChildrenRestored", message, false);
      tell(course, cluster, story, message, clock.instant());
    }
  }

  private Facts facts(Observation seen, Course course, String upgrade, Instant now) {
    try {
      var refusals = new ArrayList<>(course.children.refusals());
      refusals.addAll(course.refusals.standing(seen.cluster().getMetadata(), now));
      var since = course.memory.since(Effective.of(seen.cluster()).paused(), now);
      var unwritten = course.children.unwritten();
      return seen.facts(children, refusals, unwritten, upgrade, since, freshId());
    } catch (IllegalArgumentException e) {
      throw unreadable(seen.cluster(), course, e);
    }
  }

  /** Records what the omitted fields of the spec keep. Nothing else is written before that. */
  private KvCluster withRecords(KvCluster cluster, Course course) {
    try {
      var written =
          reporter.records(
              cluster, observer.access(cluster), observer.kept(cluster), clock.instant());
      if (Access.recorded(written).isEmpty() || written.getStatus().kept() == null) {
        throw new IllegalArgumentException(
            "the CRD lacks fields of the status: apply the CRDs of this release");
      }
      return written;
    } catch (IllegalArgumentException e) {
      throw unreadable(cluster, course, e);
    }
  }

  /** Reports a record that cannot be read, and returns the failure. */
  private IllegalArgumentException unreadable(
      KvCluster cluster, Course course, IllegalArgumentException failure) {
    var story = new Story("RecordUnreadable", "nothing is decided: " + Words.of(failure), true);
    tell(course, cluster, story, story.message(), clock.instant());
    undecided(cluster, story.reason(), story.message(), clock.instant());
    return failure;
  }

  /** Reports a cluster for which nothing can be decided, in its status and in the metrics. */
  private void undecided(KvCluster cluster, String reason, String message, Instant now) {
    reporter.undecided(cluster, reason, message, now);
    var meta = cluster.getMetadata();
    conditions.undecided(meta.getNamespace(), meta.getName());
  }

  private void done(
      Course course, String where, KvCluster cluster, Facts facts, Step step, Instant now) {
    course.refusals.done(step, now);
    if (step instanceof Step.Wait(var reason, var message)) {
      log(course, where, reason + ": " + message, Logger.Level.INFO);
      return;
    }
    metrics.counter("kelvin.operator.steps", "step", step.getClass().getSimpleName()).increment();
    log(course, where, told(facts, step), Logger.Level.INFO);
    var key = facts.wanted().generation() + " " + step;
    Story.of(facts.wanted(), step).ifPresent(s -> tell(course, cluster, s, key, now));
  }

  /**
   * Reports a refused step. The first refusal is only logged, because a node may just need more
   * time. If it is repeated, it causes a warning and an event.
   */
  private void refused(
      Course course, String where, KvCluster cluster, String message, Instant now) {
    if (!course.refused.equals(message)) {
      course.refused = message;
      log(course, where, message, Logger.Level.INFO);
      return;
    }
    var story = new Story("Refused", message, true);
    if (tell(course, cluster, story, message, now)) {
      LOG.warnf("%s: again: %s", where, message);
    }
  }

  /** Describes a step in one line of the log. Steps that cause no event have their text here. */
  private static String told(Facts facts, Step step) {
    return Story.of(facts.wanted(), step)
        .map(Story::message)
        .orElseGet(
            () ->
                switch (step) {
                  case Step.LabelLeader(int ordinal) ->
                      facts.wanted().pod(ordinal) + " is labelled as the leader's";
                  case Step.RecordAuth _ -> "updates its record of declared users and roles";
                  case Step.MarkClaimUids(var claims) ->
                      "marks %d volume claims with their UIDs".formatted(claims.size());
                  case Step.MarkFounding(var founding, boolean set, var claims) ->
                      "marks %s%d volume claims as those of cluster %s"
                          .formatted(
                              set ? "the StatefulSet and " : "",
                              claims.size(),
                              Records.hex(founding.clusterId()));
                  default -> step.toString();
                });
  }

  /**
   * Writes an event, but only once if a step is repeated.
   *
   * @return whether the event is new
   */
  private boolean tell(Course course, KvCluster cluster, Story story, String key, Instant now) {
    if (course.told.equals(key)) {
      return false;
    }
    course.told = key;
    try {
      reporter.tell(cluster, story, now);
    } catch (KubernetesClientException e) {
      LOG.debugf("event not written: %s", Words.of(e));
    }
    return true;
  }

  /** Logs a line. If it is equal to the previous one, its level is DEBUG. */
  private static void log(Course course, String where, String line, Logger.Level level) {
    if (course.logged.equals(line)) {
      LOG.debugf("%s: again: %s", where, line);
      return;
    }
    course.logged = line;
    LOG.logf(level, "%s: %s", where, line);
  }

  /**
   * The time until the next round. If a step has to be repeated, it did not have its effect yet,
   * and the time doubles. If an operation waits for the same thing again, the time is a tenth of
   * how long it has already waited, within limits.
   */
  private static Duration next(Course course, Decision decision, Instant now) {
    boolean same = decision.step().equals(course.step);
    course.step = decision.step();
    course.repeats = same ? course.repeats + 1 : 0;
    course.since = same ? course.since : now;
    if (decision.step() instanceof Step.Wait) {
      var longer = Duration.between(course.since, now).dividedBy(10);
      return decision.isAtRest()
          ? IDLE
          : decision.operation().isEmpty()
              ? WAITING
              : longer.compareTo(LONGEST_WAIT) < 0 ? max(IN_FLIGHT, longer) : LONGEST_WAIT;
    }
    return SOON.multipliedBy(1L << Math.min(course.repeats, 7));
  }

  private long freshId() {
    while (true) {
      long id = random.nextLong();
      if (id != 0) {
        return id;
      }
    }
  }
}
