package dev.kelvin.backup.writer;

import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.SnapshotSummary;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.TimelineChoice;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the tasks of a writer tell each other, the log and the HTTP port. Thread-safe. */
@NullMarked
final class WriterState {
  private static final int MOST_LISTED = 100;

  /** The tasks of a writer. The status shows the failure of the first that has one. */
  enum Task {
    CHANGES,
    RECORD,
    SNAPSHOTS,
    HOLD,
    UPKEEP,
    TEST
  }

  /** What a warning is about. */
  enum Topic {
    CLOCK,
    DELETIONS,
    RECORD
  }

  private final Schedule snapshotSchedule;
  private final Hold hold;
  private final Consumer<String> log;
  private final Instant started = Instant.now();
  private final Map<Task, Condition> failing = new EnumMap<>(Task.class);
  private Condition mode = new Condition(Reason.STARTING, "the writer is starting");
  private Optional<Catalog> catalog = Optional.empty();

  /** The last time at which the target had all changes; empty if they are not written. */
  private Optional<Instant> completeAt = Optional.empty();

  private WriterStatus.@Nullable TestResult lastTest;
  private Optional<Condition> rival = Optional.empty();
  private long failures;
  private final Map<Topic, String> warnings = new EnumMap<>(Topic.class);
  private final Set<String> logged = new HashSet<>();
  private Map<String, List<BackupObject>> surveyed = Map.of();
  private boolean restored;
  private List<WriterStatus.OtherTimeline> unrelated = List.of();

  WriterState(Schedule snapshotSchedule, Hold hold, Consumer<String> log) {
    this.hold = hold;
    this.snapshotSchedule = snapshotSchedule;
    this.log = log;
  }

  void log(String text) {
    log.accept(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + text);
  }

  /**
   * @param timeline empty while nothing is to be written
   */
  synchronized void enter(
      Condition next, Optional<Catalog> timeline, Optional<Instant> changesCompleteAt) {
    if (!next.equals(mode)) {
      log(next.message());
    }
    mode = next;
    catalog = timeline;
    completeAt = changesCompleteAt;
  }

  synchronized Optional<Catalog> catalog() {
    return catalog;
  }

  synchronized void logOnce(String text) {
    if (logged.add(text)) {
      log(text);
    }
  }

  /** An empty text withdraws the warning. */
  synchronized void warn(Topic topic, Optional<String> text) {
    if (text.isEmpty()) {
      warnings.remove(topic);
    } else if (!text.get().equals(warnings.put(topic, text.get()))) {
      log(text.get());
    }
  }

  /** Looks at the other timelines in the target, and returns the unrelated ones. */
  List<Timeline> survey(Repository repository, List<Timeline> all, Catalog own) throws IOException {
    var snapshots = all.stream().collect(Collectors.toMap(Timeline::id, Timeline::snapshots));
    synchronized (this) {
      // Each descent takes a request, and changes only with a snapshot.
      if (unrelated.isEmpty() && snapshots.equals(surveyed)) {
        return List.of();
      }
    }
    var timelines = new TimelineChoice(repository, all);
    var others = timelines.unrelatedTo(own.id());
    if (!others.isEmpty()) {
      logOnce(
          "the target also has backups of clusters from which this one does not descend, so a restore can need --timeline: "
              + others.stream().map(Timeline::id).collect(Collectors.joining(", ")));
    }
    synchronized (this) {
      surveyed = snapshots;
      restored = timelines.isRestored(own.id());
      unrelated =
          newest(others).stream()
              .map(
                  other ->
                      new WriterStatus.OtherTimeline(
                          other.id(), other.span().from(), other.span().to()))
              .toList();
    }
    return others;
  }

  /** Lets tests and pruning work on a timeline to which nothing can be written yet. */
  synchronized void allowUpkeep(Catalog timeline) {
    catalog = Optional.of(timeline);
  }

  /** Whether the writer has got past its first snapshot. */
  synchronized boolean hasBegun() {
    return mode.reason() != Reason.STARTING;
  }

  synchronized boolean isContinuous() {
    return completeAt.isPresent();
  }

  synchronized void failed(Task task, Condition failure) {
    failures++;
    if (!failing.containsValue(failure)) {
      log(failure.message());
    }
    failing.put(task, failure);
  }

  synchronized void succeeded(Task task) {
    if (failing.remove(task) != null && failing.isEmpty()) {
      log("the backup works again");
    }
  }

  synchronized void rival(Optional<Condition> found) {
    found.filter(_ -> !found.equals(rival)).map(Condition::message).ifPresent(this::log);
    rival = found;
  }

  synchronized void tested(WriterStatus.TestResult result) {
    log(result.message());
    lastTest = result;
  }

  synchronized WriterStatus status() {
    var timeline = catalog.map(Catalog::timeline);
    var snapshots =
        newest(timeline.map(Timeline::snapshots).orElse(List.of())).stream()
            .map(SnapshotSummary::of)
            .toList();
    var window =
        timeline
            .flatMap(known -> known.windows().reversed().stream().findFirst())
            .map(Timeline.Window::span);
    var safeUntil = completeAt.or(() -> window.map(span -> span.to().time())).orElse(started);
    var condition = condition();
    return new WriterStatus(
        condition.reason().isHealthy(),
        condition.reason(),
        condition.message(),
        timeline.map(Timeline::id).orElse(null),
        completeAt.isPresent(),
        Math.max(0, Duration.between(safeUntil, Instant.now()).toMillis()) / 1000.0,
        window.orElse(null),
        newest(timeline.map(Timeline::gaps).orElse(List.of())),
        snapshots,
        timeline.map(Timeline::bytes).orElse(0L),
        failures,
        snapshots.isEmpty() ? null : nextSnapshot(snapshots.getLast().time()),
        lastTest,
        hold.name().orElse(null),
        restored,
        unrelated,
        List.copyOf(warnings.values()));
  }

  /** A date in the future puts nothing off. */
  private Instant nextSnapshot(Instant last) {
    return snapshotSchedule.next(Marks.isFuture(last.toEpochMilli()) ? Instant.now() : last);
  }

  private Condition condition() {
    if (rival.isPresent() && catalog.isPresent()) {
      return rival.get();
    }
    if (!failing.isEmpty()) {
      return failing.values().iterator().next();
    }
    return lastTest == null || lastTest.ok()
        ? mode
        : new Condition(Reason.TEST_RESTORE_FAILED, lastTest.message());
  }

  private static <T> List<T> newest(List<T> all) {
    return all.subList(Math.max(0, all.size() - MOST_LISTED), all.size());
  }
}
