package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Task;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Stops the pods of a cluster that is to hibernate, and starts them again.
 *
 * <p>The write that stops the first pod also marks the StatefulSet with its size. While the mark is
 * there, this concern leaves no turn to later ones. The write that starts the pods removes the
 * mark. From then on the cluster is like one whose pods have all restarted.
 */
@NullMarked
final class Hibernation implements Concern {
  static final String ASLEEP = "Hibernated";
  private static final String STOPPING = "Hibernating";

  /** Stops the first pod, once the cluster has a leader and no other operation. */
  static final Concern BEGINS =
      view ->
          Migrating.UNFINISHED
              .next(view)
              .or(() -> keepData(view))
              .or(() -> LastBackup.take(view))
              .or(() -> leadFromFirstPod(view))
              .or(() -> stopPod(view));

  @Override
  public Optional<Step> next(View view) {
    if (!view.wanted().hibernate()) {
      return hasBegun(view) ? Optional.of(new Step.Wake(wakingSize(view))) : Optional.empty();
    }
    // Before a founding there is neither a leader to wait for, nor anything to back up.
    if (!hasBegun(view) && view.founding().isPresent()) {
      return Optional.empty();
    }
    return stopPod(view)
        .or(() -> awaitEnd(view, view.facts().pods().stream()))
        // The writer ends last, so that it gets the changes after the last backup.
        .or(() -> deleteTasks(view))
        .or(() -> Volumes.OWNED.next(view))
        .or(() -> View.wait(ASLEEP, "%s", describe(view)));
  }

  /** Whether pods are stopped for a hibernation, or there are none to stop. */
  static boolean hasBegun(View view) {
    return markedSize(view) > 0 || isAsleep(view);
  }

  static boolean isAsleep(View view) {
    return view.wanted().hibernate() && size(view) == 0 && view.facts().pods().isEmpty();
  }

  /** The present size of the StatefulSet. */
  static int size(View view) {
    return view.facts().statefulSet().map(StatefulSet::replicas).orElse(0);
  }

  private static int markedSize(View view) {
    return view.facts().statefulSet().map(StatefulSet::sizeBeforeHibernation).orElse(0);
  }

  /** The members need their pods, whatever {@code spec.replicas} has become. */
  private static int wakingSize(View view) {
    return Math.max(markedSize(view), size(view));
  }

  static Optional<Step> keepData(View view) {
    return view.facts().pods().stream()
        .filter(pod -> view.losesData(pod.ordinal()))
        .findFirst()
        .flatMap(
            pod ->
                View.wait(
                    "DataWouldBeLost",
                    "the cluster stays awake, because the data of %s would end with the pod",
                    view.pod(pod.ordinal())));
  }

  /** The first pod stops last. If it leads, the stop of the others causes no election. */
  private static Optional<Step> leadFromFirstPod(View view) {
    return view.memberAt(0)
        .filter(first -> !view.leads(first) && view.healthy(first))
        .filter(first -> Leadership.canLead(view, first))
        .map(first -> new Step.Transfer(view.cluster(), first.id(), 0, "it is to stop last"));
  }

  /** A pod that does not answer holds up no other, because its machine may be gone. */
  static Optional<Step> stopPod(View view) {
    int size = size(view);
    var stopping =
        view.facts().pods().stream().filter(p -> p.ordinal() >= size && p.node().isPresent());
    return size == 0
        ? Optional.empty()
        : awaitEnd(view, stopping)
            .or(() -> Optional.of(new Step.StopPod(size - 1, wakingSize(view))));
  }

  private static Optional<Step> awaitEnd(View view, Stream<Pod> pods) {
    return pods.findFirst()
        .flatMap(pod -> View.wait(STOPPING, "waiting for %s to end", view.pod(pod.ordinal())));
  }

  private static Optional<Step> deleteTasks(View view) {
    return Stream.of(Task.values())
        .flatMap(task -> TaskSteps.delete(view, task).stream())
        .findFirst();
  }

  private static String describe(View view) {
    return view.founding().isEmpty()
        ? "the cluster is founded when spec.hibernate is false"
        : "the cluster sleeps until spec.hibernate is false, and its volumes stay"
            + (view.facts().tasks().backups().wanted() ? "" : "; it has no spec.backup");
  }

  static Condition condition(View view, Step step, Condition progressing) {
    if (!view.wanted().hibernate()) {
      return new Condition(
          Condition.Type.HIBERNATED, false, "Awake", "the spec asks for no hibernation");
    }
    if (isAsleep(view)) {
      return new Condition(Condition.Type.HIBERNATED, true, ASLEEP, describe(view));
    }
    return new Condition(
        Condition.Type.HIBERNATED,
        false,
        STOPPING,
        step instanceof Step.Wait(_, var message) && view.isDuring(Operation.Kind.HIBERNATE)
            ? message
            : progressing.message());
  }

  /** The condition Available of a cluster whose hibernation {@link #hasBegun}. */
  static Condition unavailable(View view) {
    if (isAsleep(view)) {
      return new Condition(Condition.Type.AVAILABLE, false, ASLEEP, describe(view));
    }
    return view.wanted().hibernate()
        ? new Condition(
            Condition.Type.AVAILABLE, false, STOPPING, "the pods stop for the hibernation")
        : new Condition(Condition.Type.AVAILABLE, false, "Waking", "the pods are to start again");
  }

  /** What does no harm while the cluster sleeps, and can keep it from waking. */
  static List<Trouble> risks(View view) {
    if (!isAsleep(view)) {
      return List.of();
    }
    var lost =
        IntStream.range(0, view.founding().isPresent() ? markedSize(view) : 0)
            .filter(o -> view.facts().claim(o).isEmpty() || view.losesVolume(o))
            .mapToObj(view::claim)
            .toList();
    var volumes =
        new Trouble(
            "VolumesLost",
            "these volume claims are gone: %s; the cluster wakes by itself only if most members have their data"
                .formatted(String.join(", ", lost)));
    return Stream.concat(
            Certification.trouble(view).stream(), Stream.of(volumes).filter(_ -> !lost.isEmpty()))
        .toList();
  }
}
