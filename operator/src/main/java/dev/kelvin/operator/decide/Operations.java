package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Sizes;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines the operation in progress. There is at most one. It lasts until its target is reached
 * or no longer wanted.
 *
 * <p>The deadline moves with each step forward. It also moves when the operator starts, and when a
 * pause of the cluster ends. After the deadline the operation counts as stuck. The conditions say
 * so, and no other operation begins. The operation continues when the cause is gone.
 */
final class Operations {
  /** How long an operation may make no progress before it counts as stuck. */
  static final Duration PATIENCE = Duration.ofMinutes(10);

  private Operations() {}

  static Optional<Operation> inFlight(View view) {
    var known =
        view.facts().recorded().operation().filter(o -> !isResized(view, o) && !givesWay(view, o));
    // During a rolling update or a change of the volumes, the number of members stays the same.
    int size =
        known
            .filter(o -> latchesSize(o.kind()))
            .map(Operation::members)
            .orElse(view.wanted().replicas());
    if (known.isPresent()) {
      var target = target(view, known.get().kind(), size, known);
      if (target.filter(known.get().target()::equals).isPresent()) {
        return known.map(o -> forward(view, o, size));
      }
    }
    return first(view);
  }

  /** Begins the first operation that is needed. */
  private static Optional<Operation> first(View view) {
    for (var kind : Kind.values()) {
      int wanted = view.wanted().replicas();
      // Without a leader it is not certain who the members are. No operation begins then that keeps
      // their number.
      var target =
          latchesSize(kind) && view.leader().isEmpty()
              ? Optional.<String>empty()
              : target(view, kind, wanted, Optional.empty());
      if (target.isPresent()) {
        return Optional.of(begin(view, kind, target.get(), wanted));
      }
    }
    return Optional.empty();
  }

  /** A hibernation can wait long for its backup, so it holds up no other operation. */
  private static boolean givesWay(View view, Operation operation) {
    return operation.kind() == Kind.HIBERNATE
        && first(view).filter(o -> o.kind() != Kind.HIBERNATE).isPresent();
  }

  /**
   * Whether a new number of replicas goes first. It does before a replacement, and before the
   * rolling update of a single member that would lose its data.
   */
  private static boolean isResized(View view, Operation operation) {
    return operation.members() != view.wanted().replicas()
        && switch (operation.kind()) {
          case REPLACE, MOVE -> true;
          case ROLLOUT -> operation.members() == 1 && view.losesData(0);
          default -> false;
        };
  }

  static boolean latchesSize(Kind kind) {
    return kind == Kind.ROLLOUT || kind == Kind.RESIZE;
  }

  private static Operation begin(View view, Kind kind, String target, int members) {
    return new Operation(
        kind,
        target,
        members,
        progress(view, kind, members),
        view.now(),
        view.now().plus(PATIENCE));
  }

  private static Operation forward(View view, Operation known, int members) {
    var progress = progress(view, known.kind(), members);
    boolean moved =
        !progress.equals(known.progress())
            || view.facts().tasks().backups().restoring()
            || isBackingUp(view);
    var deadline = (moved ? view.now() : view.facts().since()).plus(PATIENCE);
    return new Operation(
        known.kind(),
        known.target(),
        members,
        progress,
        known.since(),
        deadline.isAfter(known.deadline()) ? deadline : known.deadline());
  }

  private static boolean isBackingUp(View view) {
    var tasks = view.facts().tasks();
    return tasks.is(Task.HIBERNATE, TaskRun.State.RUNNING)
        && tasks.trouble(Task.HIBERNATE).isEmpty();
  }

  /**
   * What an operation of this kind has to reach; empty if there is nothing to do. While no member
   * answers, no operation on members begins, and one that is in progress continues.
   */
  private static Optional<String> target(
      View view, Kind kind, int members, Optional<Operation> known) {
    if (kind != Kind.HIBERNATE && Hibernation.hasBegun(view)) {
      return Optional.empty();
    }
    return switch (kind) {
      case RECOVER ->
          view.recovery()
              .filter(r -> r.outcome() == Recovery.Outcome.BEGUN)
              .map(r -> "cluster " + View.hex(r.to()));
      case FOUND ->
          view.founding().isEmpty()
                  || FoundingOnce.isToBeCarriedOut(view)
                  || (known.isPresent() && Authentication.isPending(view))
              ? Optional.of("a cluster")
              : Optional.empty();
      case REPLACE ->
          replacements(view)
              .filter(r -> r.cause() != Replacement.Cause.MISFIT)
              .map(r -> view.pod(r.ordinal()))
              .findFirst()
              .or(() -> known.filter(_ -> isReplacing(view)).map(Operation::target));
      case SCALE_UP ->
          inPlace(view, members) < members
                  && (known.isPresent() || !view.members().isEmpty())
                  && view.members().stream().noneMatch(m -> m.ordinal() >= members)
              ? Optional.of(members + " members")
              : Optional.empty();
      case SCALE_DOWN ->
          (known.isPresent() && view.members().isEmpty())
                  || view.members().stream()
                      .anyMatch(
                          m ->
                              m.ordinal() > members
                                  || (m.ordinal() == members && !Spare.isNeeded(view)))
              ? Optional.of(members + " members")
              : Optional.empty();
      case RESIZE ->
          Volumes.needed(view)
              ? Optional.of("volumes of " + Sizes.quantity(view.wanted().volumeBytes()))
              : Optional.empty();
      case ROLLOUT -> rollout(view, members, known);
      case MOVE ->
          (known.isPresent() ? isReplacing(view) : replacements(view).findAny().isPresent())
              ? Optional.of("new volumes")
              : Optional.empty();
      case HIBERNATE ->
          view.wanted().hibernate() && !Hibernation.isAsleep(view)
              ? Optional.of("no pods")
              : Optional.empty();
    };
  }

  /** Leaves out those that cannot begin. */
  private static Stream<Replacement> replacements(View view) {
    return Replacement.below(view, view.size()).stream()
        .filter(r -> !r.needsSuccessor() || Spare.isNeeded(view));
  }

  /** Whether a replacement that has begun has yet to end. Without a leader, nobody can tell. */
  private static boolean isReplacing(View view) {
    return view.serving().isEmpty()
        || replacements(view).findAny().isPresent()
        || view.vacancy(view.size()).isPresent()
        || Spare.remains(view);
  }

  /** A rolling update lasts until every pod has the present template, is ready and is a voter. */
  private static Optional<String> rollout(View view, int members, Optional<Operation> known) {
    var revision = view.facts().statefulSet().map(StatefulSet::revision).orElse("");
    boolean outdated = !Rollout.outdated(view).isEmpty();
    boolean lasting =
        known.isPresent() && (inPlace(view, members) < members || !allReady(view, members));
    return outdated || lasting ? Optional.of("revision " + revision) : Optional.empty();
  }

  private static boolean allReady(View view, int members) {
    return view.facts().pods().stream()
            .filter(p -> p.ordinal() < members && p.ready() && !p.deleting())
            .count()
        == members;
  }

  private static long inPlace(View view, int members) {
    return view.voters().stream().filter(v -> v.ordinal() >= 0 && v.ordinal() < members).count();
  }

  /** A text that changes with every step forward. */
  private static String progress(View view, Kind kind, int members) {
    return switch (kind) {
      case RECOVER -> view.founding().map(f -> View.hex(f.clusterId())).orElse("");
      case FOUND -> view.founding().isPresent() ? "the first member starts" : "pods start";
      case HIBERNATE -> "pods left: " + view.facts().pods().size();
      case REPLACE, SCALE_UP, SCALE_DOWN ->
          view.members().stream()
              .sorted(Comparator.comparingInt(m -> m.ordinal()))
              .map(
                  m ->
                      (m.ordinal() < 0 ? m.peer() : view.pod(m.ordinal()))
                          + (m.learner() ? " (learner)" : ""))
              .collect(Collectors.joining(", ", "members ", ""));
      case RESIZE ->
          "claims that are large enough: %d"
              .formatted(
                  view.facts().claims().stream()
                      .filter(c -> c.bytes() >= view.wanted().volumeBytes())
                      .count());
      case MOVE ->
          "%d of %d members left to move, %d voters"
              .formatted(Replacement.below(view, members).size(), members, view.voters().size());
      case ROLLOUT ->
          "%d of %d pods new, %d voters"
              .formatted(
                  view.facts().pods().stream()
                      .filter(p -> !p.deleting() && !view.outdated(p))
                      .count(),
                  members,
                  inPlace(view, members));
    };
  }
}
