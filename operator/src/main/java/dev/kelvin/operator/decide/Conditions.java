package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Condition.Type;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Refusal;
import dev.kelvin.operator.facts.StatefulSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Derives the conditions in the status. They are for people, for {@code kubectl wait}, and for
 * tools that treat all resources alike. Helm, Flux and Argo CD use Ready and Stalled.
 */
public final class Conditions {
  /**
   * With these reasons, the condition Degraded causes an event: something is refused that the
   * cluster or the operator needs, a password is missing, or data is in danger.
   */
  public static final Set<String> SERIOUS =
      Set.of(
          Refusal.Reason.NAME_TAKEN.word(),
          Refusal.Reason.REFUSED.word(),
          Condition.PODS_NOT_CREATED,
          Condition.PODS_NOT_RUNNING,
          Migrating.FAILS,
          Migrating.CUTOVER_FAILED,
          Authentication.PASSWORD_MISSING,
          Authentication.LOGIN_REFUSED,
          Damage.REASON,
          Volumes.BEING_DELETED,
          Outages.UNREACHABLE,
          Spare.NO_FREE_NODE,
          BackingUp.FAILS,
          BackingUp.RESTORE_FAILS,
          LastBackup.FAILS);

  /** The reasons to wait that last until a person does something. */
  private static final Set<String> UP_TO_PEOPLE =
      Set.of(
          "DataGone",
          "FoundingsConflict",
          "ForeignStatefulSet",
          Adoption.STATEFUL_SET_STAYS,
          "DataWouldBeLost",
          Refusal.Reason.NAME_TAKEN.word(),
          Misfits.TOO_MUCH_DATA,
          Misfits.WOULD_SHRINK,
          Spare.NO_FREE_NODE,
          OtherHistories.REASON,
          Volumes.ALTERED,
          Damage.REASON,
          OldRelease.REASON,
          UnusedSnapshot.REASON,
          Migrating.CUTOVER_FAILED,
          Migrating.STOPPED,
          Switching.FENCED,
          Switching.IMPOSSIBLE,
          LastBackup.FAILS,
          Certification.UNUSABLE,
          Authentication.PASSWORD_MISSING,
          Authentication.LOGIN_REFUSED);

  private Conditions() {}

  /**
   * Returns one condition of each type.
   *
   * @param done whether the cluster matches its spec
   */
  static List<Condition> of(View view, Step step, boolean done) {
    boolean stopped = Hibernation.hasBegun(view);
    var available = stopped ? Hibernation.unavailable(view) : available(view);
    var stalled = stalled(view, step);
    var progressing = progressing(view, step, stalled);
    var degraded = stopped ? degradedWhileStopped(stalled) : degraded(view, step);
    var risk = Risks.of(view);
    return List.of(
        stopped && done && !stalled.holds()
            ? new Condition(Type.READY, true, available.reason(), available.message())
            : ready(done, available, progressing, degraded, stalled, risk),
        available,
        progressing,
        degraded,
        stalled,
        risk,
        Hibernation.condition(view, step, progressing));
  }

  /** Members and backups are away on purpose. */
  private static Condition degradedWhileStopped(Condition stalled) {
    return stalled.holds()
        ? new Condition(Type.DEGRADED, true, stalled.reason(), stalled.message())
        : new Condition(Type.DEGRADED, false, "AllWell", "no trouble is known");
  }

  /**
   * Whether the cluster matches its spec and works. If not, the reason is that of the most serious
   * other condition.
   */
  private static Condition ready(
      boolean done,
      Condition available,
      Condition progressing,
      Condition degraded,
      Condition stalled,
      Condition risk) {
    if (done && available.holds() && !degraded.holds() && !stalled.holds()) {
      return new Condition(
          Type.READY,
          true,
          "AsSpecified",
          risk.holds()
              ? "the cluster serves, but " + risk.message()
              : "the cluster serves, and is as the spec says");
    }
    var why =
        stalled.holds()
            ? stalled
            : degraded.holds() ? degraded : available.holds() ? progressing : available;
    return new Condition(Type.READY, false, why.reason(), why.message());
  }

  /**
   * Whether clients can read and write. This requires a leader that a quorum hears, and a ready
   * pod. A node can lead before its client port is open.
   */
  private static Condition available(View view) {
    if (view.serving().isPresent()) {
      if (!anyPodReady(view)) {
        return new Condition(
            Type.AVAILABLE,
            false,
            "NoPodReady",
            "there is a leader, but the client service has no ready pod");
      }
      if (awaitsUsers(view)) {
        return new Condition(
            Type.AVAILABLE,
            false,
            "UsersPending",
            "the new cluster does not have all its users yet");
      }
      var role = Switching.role(view);
      if (!role.isPrimary()) {
        return new Condition(
            Type.AVAILABLE,
            true,
            role.role().word(),
            "the cluster is no primary, and serves only serializable reads");
      }
      var voters = view.voters();
      return new Condition(
          Type.AVAILABLE,
          true,
          "QuorumServes",
          "%d of %d voters are healthy%s"
              .formatted(
                  voters.stream().filter(v -> view.healthy(v) || view.isOnlySilent(v)).count(),
                  voters.size(),
                  voters.size() < view.size() ? ", and the spec asks for " + view.size() : ""));
    }
    if (view.ours().findAny().isEmpty() && unfounded(view)) {
      return new Condition(Type.AVAILABLE, false, "NotFounded", "the cluster is not founded yet");
    }
    var trouble = Quorum.trouble(view);
    return view.outsideLeader().isPresent()
        ? new Condition(Type.AVAILABLE, true, "QuorumServes", trouble.message())
        : new Condition(
            Type.AVAILABLE, false, !Quorum.mayServe(view), trouble.reason(), trouble.message());
  }

  private static boolean awaitsUsers(View view) {
    return view.isDuring(Kind.FOUND) && Authentication.isPending(view);
  }

  private static boolean anyPodReady(View view) {
    return view.facts().pods().stream().anyMatch(Pod::ready);
  }

  private static boolean unfounded(View view) {
    return view.founding().isEmpty() || FoundingOnce.isToBeCarriedOut(view);
  }

  private static Condition progressing(View view, Step step, Condition stalled) {
    if (view.wanted().paused()) {
      return new Condition(
          Type.PROGRESSING,
          false,
          "Paused",
          view.operation()
              .map(o -> "%s: paused by the spec".formatted(name(o)))
              .orElse("paused by the spec; nothing is changed"));
    }
    if (stalled.holds()) {
      return new Condition(Type.PROGRESSING, false, stalled.reason(), stalled.message());
    }
    if (view.operation().isEmpty()) {
      return step instanceof Step.Wait(var reason, var message)
          ? new Condition(Type.PROGRESSING, false, reason, message)
          : new Condition(
              Type.PROGRESSING,
              true,
              "Upkeep",
              "updates the Kubernetes objects and settings of the cluster");
    }
    var operation = view.operation().get();
    return new Condition(
        Type.PROGRESSING,
        true,
        operation.kind().word(),
        "%s (%s)%s"
            .formatted(
                name(operation),
                operation.progress(),
                step instanceof Step.Wait(_, var message) ? "; " + message : ""));
  }

  private static String name(Operation operation) {
    var target = operation.target();
    return switch (operation.kind()) {
      case RECOVER -> "recovering as " + target;
      case FOUND -> "starting the cluster";
      case REPLACE -> "replacing the member of " + target;
      case SCALE_UP, SCALE_DOWN -> "scaling to replicas: " + operation.members();
      case RESIZE -> "applying spec.storage, with " + target;
      case ROLLOUT -> "updating the pods";
      case MOVE -> "moving the members to new volumes";
      case HIBERNATE -> "stopping the pods for a hibernation";
    };
  }

  private static boolean overdue(View view) {
    return !view.wanted().paused()
        && view.operation().filter(o -> o.overdue(view.now())).isPresent();
  }

  /** Whether nothing continues until a person or another program does something. */
  private static Condition stalled(View view, Step step) {
    var why = overdue(view) ? Optional.of(stuck(view, step)) : blocked(view, step);
    return why.map(t -> new Condition(Type.STALLED, true, t.reason(), t.message()))
        .orElseGet(
            () -> new Condition(Type.STALLED, false, "NotStalled", "nobody has to do anything"));
  }

  private static Trouble stuck(View view, Step step) {
    var operation = view.operation().orElseThrow();
    return new Trouble(
        "DeadlineExceeded",
        "%s: no progress for %d minutes (%s)%s"
            .formatted(
                name(operation),
                Operations.PATIENCE.toMinutes(),
                operation.progress(),
                step instanceof Step.Wait(_, var message) ? "; " + message : ""));
  }

  private static Optional<Trouble> blocked(View view, Step step) {
    boolean again =
        view.facts().refusals().stream().anyMatch(r -> r.step().equals(step.toString()));
    if (view.wanted().paused() || !(step instanceof Step.Wait || again)) {
      return Optional.empty();
    }
    if (step instanceof Step.Wait(var reason, var message) && UP_TO_PEOPLE.contains(reason)) {
      return Optional.of(new Trouble(reason, message));
    }
    // An operation in progress continues despite the refusal if there are pods to continue with.
    boolean goesOn =
        view.operation().filter(o -> o.kind() != Kind.FOUND).isPresent()
            || (view.operation().isPresent() && !view.facts().pods().isEmpty());
    return goesOn
        ? FoundingOnce.refusal(view)
            .map(said -> new Trouble(FoundingOnce.REFUSED, said))
            .or(() -> BackingUp.restoreTrouble(view))
        : refused(view, Refusal::lasts).stream().findFirst();
  }

  /** What Kubernetes refuses: objects, or the pods of a StatefulSet that it accepted. */
  private static List<Trouble> refused(View view, Predicate<Refusal> which) {
    List<Trouble> refused = new ArrayList<>();
    view.facts().refusals().stream()
        .filter(which)
        .forEach(r -> refused.add(new Trouble(r.reason().word(), r.message())));
    view.facts()
        .statefulSet()
        .map(StatefulSet::trouble)
        .filter(said -> !said.isEmpty())
        .ifPresent(said -> refused.add(new Trouble(Condition.PODS_NOT_CREATED, said)));
    return refused;
  }

  /**
   * Whether something is wrong. The most serious problem comes last and determines the reason. The
   * message lists all problems.
   */
  private static Condition degraded(View view, Step step) {
    List<Trouble> troubles = new ArrayList<>();
    if (overdue(view)) {
      troubles.add(stuck(view, step));
    }
    BackingUp.trouble(view.facts().tasks()).ifPresent(troubles::add);
    Migrating.trouble(view).ifPresent(troubles::add);
    Switching.trouble(view).ifPresent(troubles::add);
    troubles.addAll(ofVoters(view));
    troubles.addAll(Abstentions.troubles(view));
    troubles.addAll(refused(view, _ -> true));
    var stopped =
        view.facts().pods().stream()
            .filter(p -> !p.trouble().isEmpty() && !Spare.isPending(view, p.ordinal()))
            .toList();
    if (!stopped.isEmpty()) {
      troubles.add(
          new Trouble(
              Condition.PODS_NOT_RUNNING,
              stopped.stream()
                  .map(p -> view.pod(p.ordinal()) + " does not run: " + p.trouble())
                  .collect(Collectors.joining("; "))));
    }
    var foreign =
        view.facts().pods().stream()
            .filter(p -> p.node().filter(view::isForeign).isPresent())
            .map(p -> view.pod(p.ordinal()))
            .toList();
    if (!foreign.isEmpty()) {
      troubles.add(
          new Trouble(
              "ForeignData", "with data of another cluster: " + String.join(", ", foreign)));
    }
    troubles.addAll(Volumes.troubles(view));
    troubles.addAll(Replacing.troubles(view));

    Damage.trouble(view).ifPresent(troubles::add);
    Certification.trouble(view).ifPresent(troubles::add);
    Authentication.trouble(view).ifPresent(troubles::add);
    troubles.addAll(Alarms.of(view));
    BackingUp.restoreTrouble(view).ifPresent(troubles::add);
    FoundingOnce.refusal(view)
        .ifPresent(said -> troubles.add(new Trouble(FoundingOnce.REFUSED, said)));
    QuorumRecovery.mistake(view)
        .ifPresent(said -> troubles.add(new Trouble(QuorumRecovery.WAITS, said)));
    if (step instanceof Step.Wait(var why, var message) && why.equals(QuorumRecovery.WAITS)) {
      troubles.add(new Trouble(why, message));
    }
    if (view.serving().isEmpty() && view.ours().findAny().isPresent()) {
      troubles.add(Quorum.trouble(view));
    } else if (step instanceof Step.Wait(var why, var message) && UP_TO_PEOPLE.contains(why)) {
      troubles.add(new Trouble(why, message));
    } else if (view.ours().findAny().isEmpty() && !unfounded(view)) {
      troubles.add(Quorum.trouble(view));
    }
    if (troubles.isEmpty()) {
      return new Condition(
          Type.DEGRADED,
          false,
          "AllWell",
          view.serving().isPresent() && anyPodReady(view) && !awaitsUsers(view)
              ? "every member is healthy"
              : "no trouble is known");
    }
    return new Condition(
        Type.DEGRADED,
        true,
        troubles.getLast().reason(),
        troubles.stream().map(Trouble::message).distinct().collect(Collectors.joining("; ")));
  }

  /** Only a leader knows who the voters are, and which of them are healthy. */
  private static List<Trouble> ofVoters(View view) {
    List<Trouble> troubles = new ArrayList<>();
    if (view.serving().isEmpty()) {
      return troubles;
    }
    var voters = view.voters();
    var silent = voters.stream().filter(view::isOnlySilent).map(view::describe).toList();
    if (!silent.isEmpty()) {
      troubles.add(
          new Trouble(
              Quorum.UNREACHABLE,
              "the leader hears from %s, but the operator gets no answer"
                  .formatted(String.join(", ", silent))));
    }
    if (voters.size() < view.size()
        && !view.isDuring(Kind.FOUND)
        && !view.isDuring(Kind.SCALE_UP)) {
      troubles.add(
          new Trouble(
              "TooFewVoters", "it has only %d of %d voters".formatted(voters.size(), view.size())));
    }
    var ill =
        voters.stream()
            .filter(v -> !view.healthy(v) && !view.isOnlySilent(v))
            .map(view::describe)
            .toList();
    if (!ill.isEmpty()) {
      troubles.add(new Trouble("MembersUnhealthy", "not healthy: " + String.join(", ", ill)));
    }
    return troubles;
  }
}
