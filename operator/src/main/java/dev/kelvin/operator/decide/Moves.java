package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.TaskRun;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Moves members to new volumes, one at a time and the leader last. It removes a member, {@link
 * UnusedClaims} deletes its claim and its pod, and {@link Membership} lets the new pod join.
 *
 * <p>Before the first removal, a Job shows that a new volume can be had. The only member of a
 * cluster then gets a second one, which {@link Shrinking} removes afterwards.
 */
@NullMarked
final class Moves implements Concern {
  /** Frees the volume of the Job, because the member's new claim may need its quota. */
  static final Concern TRIAL_ENDS =
      view -> needsTrial(view) ? Optional.empty() : TaskSteps.delete(view, Task.VOLUME);

  @Override
  public Optional<Step> next(View view) {
    var waiting = waiting(view, view.operation().orElseThrow().members());
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    // The Job is built from the operation in the status.
    if (!Volumes.hasWantedTemplate(view) || move(view.facts().recorded().operation()).isEmpty()) {
      return View.wait("MoveBegins", "the move is being prepared");
    }
    if (needsTrial(view) && !hasPassedTrial(view)) {
      return trial(view);
    }
    // A member whose claim is being deleted goes first, because no other volume may go before it.
    var doomed =
        view.voters().stream()
            .filter(voter -> view.losesVolume(voter.ordinal()) && view.voters().size() > 1)
            .findFirst();
    var unwell =
        view.voters().stream()
            .filter(voter -> !isWell(view, voter) && doomed.filter(voter::equals).isEmpty())
            .findFirst();
    if (unwell.isPresent()) {
      return View.wait(
          "QuorumAtRisk",
          "the next member moves when %s is healthy and ready",
          view.describe(unwell.get()));
    }
    return remove(
        view,
        doomed
            .or(
                () ->
                    waiting.stream()
                        .max(
                            Comparator.comparing((Member m) -> !view.leads(m))
                                .thenComparingInt(Member::ordinal)))
            .orElseThrow());
  }

  private static Optional<Step> trial(View view) {
    var start = new Step.StartTask(Task.VOLUME);
    var tasks = view.facts().tasks();
    if (tasks.run(Task.VOLUME).filter(TaskRun::current).isEmpty() && !view.waitsAsRefused(start)) {
      return Optional.of(start);
    }
    return View.wait(
        "VolumeTrial",
        "no member moves before the Job %s-%s has written to a new volume%s",
        view.wanted().name(),
        Task.VOLUME.word(),
        tasks
            .trouble(Task.VOLUME)
            .map(
                " (%s); if that lasts, check storage.storageClassName, storage.size and the quota of the namespace"
                    ::formatted)
            .orElse(""));
  }

  private static boolean isWell(View view, Member voter) {
    return view.healthy(voter)
        && !view.losesVolume(voter.ordinal())
        && view.podOf(voter).stream()
            .allMatch(pod -> pod.ready() || pod.node().filter(NodeStatus::drains).isPresent());
  }

  private static Optional<Step> remove(View view, Member member) {
    var name = view.pod(member.ordinal());
    if (!view.leads(member)) {
      return Optional.of(
          new Step.Remove(
              view.cluster(), member.id(), member.ordinal(), "it moves to a new volume"));
    }
    return view.voters().stream()
        .filter(voter -> !view.leads(voter) && Leadership.canLead(view, voter))
        .max(Comparator.comparingLong(Member::match))
        .<Step>map(
            to -> new Step.Transfer(view.cluster(), to.id(), to.ordinal(), name + " is to move"))
        .or(() -> view.quorumAtRisk("%s leads, and nobody can take over yet", name));
  }

  /** The members below this ordinal that have yet to move. None do if their data may not fit. */
  static List<Member> waiting(View view, int size) {
    var claims =
        view.facts().claims().stream()
            .filter(claim -> claim.ordinal() < size && Misfits.isReplaceable(view, claim))
            .toList();
    return Misfits.neededBytes(view, claims.stream()) > view.wanted().volumeBytes()
        ? List.of()
        : claims.stream().flatMap(claim -> view.memberAt(claim.ordinal()).stream()).toList();
  }

  static boolean needed(View view, int size) {
    return Volumes.hasWantedTemplate(view) && !waiting(view, size).isEmpty();
  }

  /**
   * A move outlasts the renewal of the StatefulSet, and ends when the second member's claim is
   * gone.
   */
  static boolean lasts(View view, Operation move) {
    int size = move.members();
    boolean renewing = view.facts().statefulSet().isEmpty() || Volumes.needed(view);
    return needed(view, size)
        || renewing
        || view.vacancy(size).isPresent()
        || view.memberAt(size).filter(_ -> size == 1).isPresent()
        || secondClaim(view, move).isPresent();
  }

  static boolean needsSecondMember(View view) {
    return move(view.operation()).filter(move -> move.members() == 1).isPresent()
        && needed(view, 1)
        && (view.memberAt(1).isPresent() || hasPassedTrial(view));
  }

  /** The claim that the move in progress has made for a second member. */
  static Optional<Claim> secondClaim(View view) {
    return move(view.operation()).flatMap(move -> secondClaim(view, move));
  }

  private static Optional<Claim> secondClaim(View view, Operation move) {
    return view.facts()
        .claim(1)
        .filter(claim -> move.members() == 1 && !claim.deleting())
        .filter(claim -> claim.origin() != Claim.Origin.OTHER)
        .filter(claim -> !claim.created().isBefore(move.since().truncatedTo(ChronoUnit.SECONDS)));
  }

  /** A member with a volume of the present template proves as much as the Job. */
  private static boolean needsTrial(View view) {
    return move(view.operation())
            .filter(move -> needed(view, move.members()) && view.vacancy(move.members()).isEmpty())
            .isPresent()
        && view.voters().stream()
            .flatMap(voter -> view.facts().claim(voter.ordinal()).stream())
            .noneMatch(
                claim ->
                    claim.origin() == Claim.Origin.TEMPLATE
                        && claim.capacity() > 0
                        && !Misfits.is(view, claim));
  }

  private static boolean hasPassedTrial(View view) {
    return view.facts()
        .tasks()
        .run(Task.VOLUME)
        .filter(run -> run.current() && run.state() == TaskRun.State.SUCCEEDED)
        .isPresent();
  }

  private static Optional<Operation> move(Optional<Operation> operation) {
    return operation.filter(o -> o.kind() == Operation.Kind.MOVE);
  }
}
