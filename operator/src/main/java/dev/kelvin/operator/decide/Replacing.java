package dev.kelvin.operator.decide;

import dev.kelvin.operator.decide.Replacement.Cause;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces a member, whatever the cause:
 *
 * <ol>
 *   <li>Its successor has a pod and a volume: its own, or those of the {@link Spare}.
 *   <li>The member is removed ({@link Removal}). Just before, a claim that is to go is marked.
 *   <li>The node sets damaged data aside, or the claim and the pod are deleted.
 *   <li>The pod joins as any other ({@link Membership}).
 * </ol>
 */
@NullMarked
final class Replacing {
  /** The steps for members that do not work, and for pods that have lost theirs. */
  static final Concern LOST =
      view ->
          Replacement.below(view, view.goal()).stream()
              .filter(r -> r.member().filter(m -> !m.learner() && view.works(m)).isEmpty())
              .flatMap(r -> next(view, r).filter(step -> takesTurn(view, r, step)).stream())
              .findFirst()
              .or(() -> forceSurplus(view));

  /** The steps for members that work, the leader last, or else what a replacement waits for. */
  static final Concern PLANNED =
      view ->
          Removal.first(
              Replacement.below(view, view.goal()).reversed().stream()
                  .filter(r -> r.cause().isInPlace() || view.goal() > view.size())
                  .sorted(Comparator.comparing(r -> r.member().filter(view::leads).isPresent()))
                  .flatMap(r -> next(view, r).stream())
                  .toList());

  /** Says what a replacement lacks for which there is no spare. */
  static final Concern NOT_BEGUN =
      view ->
          Replacement.below(view, view.size()).stream()
              .findFirst()
              .flatMap(r -> Spare.awaited(view, r).await());

  private Replacing() {}

  /**
   * A replacement that waits holds up no pod that can join. But its own pod keeps from joining with
   * the old volume, unless the cluster lacks a voter.
   */
  private static boolean takesTurn(View view, Replacement replacement, Step step) {
    return !(step instanceof Step.Wait)
        || (replacement.member().isEmpty()
            && replacement.pod().node().isPresent()
            && (view.isWhole() || replacement.cause().isInPlace()));
  }

  private static Optional<Step> next(View view, Replacement replacement) {
    return replacement
        .member()
        .map(
            member ->
                obstacle(view, replacement, member).or(() -> remove(view, replacement, member)))
        .orElseGet(() -> renew(view, replacement));
  }

  private static Optional<Step> obstacle(View view, Replacement replacement, Member member) {
    var name = view.pod(member.ordinal());
    if (replacement.cause().isInPlace() && member.active() && !member.learner()) {
      return View.wait(
          "StillHeardOf",
          "%s has lost its data, and the leader still hears its member %s",
          name,
          View.hex(member.id()));
    }
    if (member.learner()) {
      return Optional.empty();
    }
    if (isAnotherJoining(view, member)) {
      return View.wait("Joining", "%s is replaced when the pod before it has joined", name);
    }
    if (replacement.cause().isInPlace() || member.ordinal() >= view.size()) {
      return Optional.empty();
    }
    if (view.goal() == view.size() && view.memberAt(view.size()).isEmpty()) {
      return Spare.awaited(view, replacement).await();
    }
    if (view.works(member) ? !isVoter(view, view.size()) : !Spare.standsIn(view, member)) {
      return isVoter(view, view.size())
          ? View.wait("Joining", "%s is replaced when the other pods have joined", name)
          : Spare.awaited(view, replacement).await();
    }
    if (!view.works(member)) {
      return replacement.cause() == Cause.MISFIT
          ? View.wait("QuorumAtRisk", "%s moves when it is healthy", name)
          : Optional.empty();
    }
    return Spread.hasRoom(view, member.ordinal())
        ? Optional.empty()
        : Spare.noFreeNode(view, replacement).await();
  }

  private static boolean isVoter(View view, int ordinal) {
    return view.memberAt(ordinal).filter(member -> !member.learner()).isPresent();
  }

  /** One member is replaced at a time, the lowest first. */
  private static boolean isAnotherJoining(View view, Member member) {
    return view.learner().isPresent()
        || view.facts().pods().stream()
            .filter(
                pod -> pod.ordinal() < member.ordinal() && view.memberAt(pod.ordinal()).isEmpty())
            .anyMatch(
                pod ->
                    pod.node()
                        .filter(
                            n ->
                                n.state() == NodeStatus.State.WAITING
                                    || (n.blank() && n.refusal().isEmpty()))
                        .isPresent());
  }

  /** A volume that cannot be asked what it holds is deleted only if it has the mark. */
  private static Optional<Step> remove(View view, Replacement replacement, Member member) {
    boolean inPlace = replacement.cause().isInPlace();
    var step = Removal.of(view, member, inPlace, replacement.cause().text);
    return claim(view, replacement)
        .filter(claim -> step instanceof Step.Remove && !inPlace)
        .filter(claim -> claim.abandonedBy() != view.cluster())
        .<Step>map(claim -> new Step.MarkAbandoned(ClaimId.of(claim), view.cluster()))
        .or(() -> Optional.of(step));
  }

  private static Optional<Claim> claim(View view, Replacement replacement) {
    return view.facts().claim(replacement.ordinal()).filter(claim -> !claim.deleting());
  }

  private static Optional<Step> renew(View view, Replacement replacement) {
    var pod = replacement.pod();
    var name = view.pod(pod.ordinal());
    boolean stranded = Outages.of(view, pod).isPresent();
    if (!view.hasHealthyQuorum()) {
      return view.quorumAtRisk("%s gives its data up once the voters are a healthy quorum", name);
    }
    if (replacement.cause().isInPlace()) {
      return pod.node().map(node -> new Step.SetAside(pod.ordinal(), node.member()));
    }
    var claim = claim(view, replacement);
    boolean intact = claim.isPresent() || view.wanted().ephemeral();
    if (intact && pod.node().isEmpty() && pod.ordinal() < view.size() && isSpareInTheWay(view)) {
      return View.wait(
          "SparePending", "%s is created again when the spare pod has joined or ended", name);
    }
    if (intact && stranded && !Spread.hasRoom(view, -1)) {
      return Spare.noFreeNode(view, replacement).await();
    }
    if (claim.isPresent()) {
      return Optional.of(Claims.replace(view, claim.get(), replacement));
    }
    if (stranded) {
      return Optional.of(new Step.ForceDeletePod(pod.ordinal(), pod.uid()));
    }
    return pod.deleting() ? Optional.empty() : Optional.of(Claims.renew(pod));
  }

  /** A spare that joins is the successor, and one that leaves frees the place for it. */
  private static boolean isSpareInTheWay(View view) {
    boolean leaves = view.facts().statefulSet().filter(s -> s.replicas() > view.size()).isEmpty();
    boolean joins = view.goal() > view.size() && Spread.conflict(view, view.size()).isEmpty();
    return !isVoter(view, view.size())
        && (leaves || joins)
        && view.facts()
            .pod(view.size())
            .filter(pod -> pod.started() && Outages.of(view, pod).isEmpty())
            .isPresent();
  }

  /** Kubernetes does not end a pod on an unreachable node. */
  private static Optional<Step> forceSurplus(View view) {
    return view.facts().pods().stream()
        .filter(pod -> pod.ordinal() >= view.goal() && view.memberAt(pod.ordinal()).isEmpty())
        .filter(pod -> pod.deleting() && Outages.isDue(view, pod))
        .findFirst()
        .map(pod -> new Step.ForceDeletePod(pod.ordinal(), pod.uid()));
  }

  /** Says for each pod on an unreachable Kubernetes node what becomes of it. */
  static List<Trouble> troubles(View view) {
    var replacements = Replacement.below(view, view.goal());
    return view.facts().pods().stream()
        .filter(pod -> Outages.of(view, pod).isPresent())
        .map(
            pod ->
                new Trouble(
                    Outages.UNREACHABLE,
                    "the Kubernetes node of %s is unreachable: %s"
                        .formatted(
                            view.pod(pod.ordinal()),
                            replacements.stream()
                                .filter(r -> r.pod().equals(pod) && r.cause() != Cause.MISFIT)
                                .findFirst()
                                .map(r -> progress(view, r))
                                .orElseGet(() -> Outages.outlook(view, pod)))))
        .toList();
  }

  private static String progress(View view, Replacement replacement) {
    return next(view, replacement).orElse(null) instanceof Step.Wait(_, var message)
        ? "its replacement waits: " + message
        : "the operator replaces its member";
  }
}
