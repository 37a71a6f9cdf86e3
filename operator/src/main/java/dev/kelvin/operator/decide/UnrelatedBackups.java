package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Backups.Leftover;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import dev.kelvin.operator.facts.WriterStatus;
import dev.kelvin.operator.facts.WriterStatus.Timeline;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Tells of backups in the cluster's target that the cluster does not descend from. */
@NullMarked
final class UnrelatedBackups {
  /** With more, an event would be cut off before its advice. */
  private static final int MAX_NAMED = 3;

  private static final String CLEARING =
      "give spec.backup.target another url or claimName, or delete the folder of each such timeline in the target";

  private UnrelatedBackups() {}

  static Optional<Trouble> risk(View view) {
    var tasks = view.facts().tasks();
    // An outdated writer can have another target.
    return tasks
        .run(Task.BACKUP)
        .filter(TaskRun::current)
        .flatMap(_ -> BackingUp.started(tasks))
        .flatMap(writer -> risk(view, writer));
  }

  private static Optional<Trouble> risk(View view, WriterStatus writer) {
    var timelines = writer.unrelatedTimelines();
    if (timelines == null || timelines.isEmpty()) {
      return Optional.empty();
    }
    var backups = view.facts().tasks().backups();
    var found = backups.target().orElseThrow() + " has " + describe(timelines);
    if (!writer.restored()) {
      return Optional.of(
          new Trouble(
              "EarlierBackups",
              "it has started without the data of an earlier cluster: %s. To restore them, create a KvCluster with that ID in spec.bootstrap.fromBackup.timeline; under this name, first delete this one and its volume claims, which loses its data. To do without them, %s"
                  .formatted(found, CLEARING)));
    }
    return backups.leftover() == Leftover.PROVISION
        ? Optional.of(
            new Trouble(
                "BackupsAmbiguous",
                "if it is lost, its restore will wait for spec.bootstrap.fromBackup.timeline, because %s, which it does not continue. To prevent that, %s"
                    .formatted(found, CLEARING)))
        : Optional.empty();
  }

  /** The highest revisions come first, so that further empty starts do not hide the data. */
  private static String describe(List<Timeline> timelines) {
    var named =
        timelines.stream()
            .sorted(Comparator.comparingLong((Timeline one) -> one.to().revision()).reversed())
            .limit(MAX_NAMED)
            .map(
                one ->
                    "timeline %s up to revision %d of %s"
                        .formatted(one.timeline(), one.to().revision(), one.to().time()))
            .collect(Collectors.joining(", "));
    int more = timelines.size() - MAX_NAMED;
    return more > 0 ? named + ", and " + more + " more" : named;
  }
}
