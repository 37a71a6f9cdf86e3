package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.NodeStatus.State;
import dev.kelvin.operator.facts.Pod;
import java.util.Optional;

/**
 * Makes every pod below the goal a voter, with one membership change at a time. A pod that is only
 * away changes nothing. The rules, in this order:
 *
 * <ol>
 *   <li>A learner becomes a voter before anything else changes.
 *   <li>A node with the data of a removed member renames this data.
 *   <li>The lowest pod without a member joins.
 * </ol>
 */
final class Membership implements Concern {
  @Override
  public Optional<Step> next(View view) {
    var learner = view.learner();
    if (learner.isPresent()) {
      return view.isSurplus(learner.get())
          ? Optional.of(Removal.of(view, learner.get(), true, "the cluster is to be smaller"))
          : seeThrough(view, learner.get());
    }
    return first(view, Membership::joinAgain)
        .or(() -> first(view, Membership::setAside))
        .or(() -> awaitJoining(view))
        .or(() -> first(view, Membership::join))
        .or(() -> awaitMissing(view));
  }

  /** A rule that returns the step that one pod below the goal needs. */
  private interface Need {
    Optional<Step> of(View view, Pod pod, NodeStatus node);
  }

  private static Optional<Step> first(View view, Need need) {
    return view.facts().pods().stream()
        .filter(p -> p.ordinal() < view.goal() && !p.deleting() && p.node().isPresent())
        .flatMap(p -> need.of(view, p, p.node().orElseThrow()).stream())
        .findFirst();
  }

  private static Optional<Step> seeThrough(View view, Member learner) {
    if (learner.ordinal() < 0) {
      return View.wait(
          "ForeignLearner",
          "member %s, which is none of the pods, is a learner: promote or remove it",
          View.hex(learner.id()));
    }
    var name = view.pod(learner.ordinal());
    var pod = view.facts().pod(learner.ordinal()).filter(p -> !p.deleting());
    var node = pod.flatMap(Pod::node);
    if (node.isEmpty()) {
      return Spare.misplaced(view, learner.ordinal())
          .flatMap(Trouble::await)
          .or(() -> View.wait("PodsStarting", "waiting for %s, a learner, to answer", name));
    }
    if (node.get().blank()) {
      return node.get().state() == State.JOINING
          ? awaitJoin(name, node.get())
          : Optional.of(joining(view, pod.get(), node.get()));
    }
    var aside = setAside(view, pod.get(), node.get());
    if (aside.isPresent()) {
      return aside;
    }
    if (node.get().member() != learner.id()) {
      return View.wait(
          "PodsStarting",
          "%s holds member %s, and the cluster expects learner %s there",
          name,
          View.hex(node.get().member()),
          View.hex(learner.id()));
    }
    return view.caughtUp(learner) && node.get().lag() <= View.MAX_LAG && view.mayAdd()
        ? Optional.of(new Step.Promote(view.cluster(), learner.id()))
        : View.wait("CatchingUp", "%s, a learner, catches up", name);
  }

  /** The answer to a join was lost, or the member was added before its node joined. */
  private static Optional<Step> joinAgain(View view, Pod pod, NodeStatus node) {
    return view.memberAt(pod.ordinal())
        .filter(member -> node.blank() && !Replacement.hasLostItsDisk(member, node))
        .flatMap(
            _ ->
                node.state() == State.JOINING
                    ? awaitJoin(view.pod(pod.ordinal()), node)
                    : Optional.of(joining(view, pod, node)));
  }

  private static Optional<Step> setAside(View view, Pod pod, NodeStatus node) {
    return node.state() == State.REMOVED
            && node.cluster() == view.cluster()
            && view.members().stream().noneMatch(m -> m.id() == node.member())
        ? Optional.of(new Step.SetAside(pod.ordinal(), node.member()))
        : Optional.empty();
  }

  private static Optional<Step> awaitJoining(View view) {
    for (var pod : view.facts().pods()) {
      var node = pod.node().filter(view::isOurs).filter(n -> n.state() == State.LEARNER);
      if (pod.ordinal() < view.goal()
          && node.filter(n -> view.members().stream().noneMatch(m -> m.id() == n.member()))
              .isPresent()) {
        // Either the leader is new and does not know yet that the node has joined, or the node does
        // not know that it was removed.
        return View.wait(
            "Joining",
            "%s says that it is a learner, and the leader does not",
            view.pod(pod.ordinal()));
      }
    }
    return view.facts().pods().stream()
        .filter(p -> p.node().filter(n -> n.state() == State.JOINING).isPresent())
        .filter(p -> p.ordinal() < view.goal() || view.memberAt(p.ordinal()).isEmpty())
        .findFirst()
        .flatMap(p -> goOnJoining(view, p, p.node().orElseThrow()));
  }

  /** A node shows the token that came with its call, and that one can have been replaced. */
  private static Optional<Step> goOnJoining(View view, Pod pod, NodeStatus node) {
    return node.refusal().contains("authentication is on") && pod.ordinal() < view.goal()
        ? Optional.of(joining(view, pod, node))
        : awaitJoin(view.pod(pod.ordinal()), node);
  }

  private static Optional<Step> awaitJoin(String name, NodeStatus node) {
    return View.wait(
        "Joining",
        "%s asks to be let in%s",
        name,
        node.refusal().isEmpty() ? "" : ": " + node.refusal());
  }

  private static Optional<Step> join(View view, Pod pod, NodeStatus node) {
    if (node.state() != State.WAITING || view.memberAt(pod.ordinal()).isPresent()) {
      return Optional.empty();
    }
    var misplaced = Spare.misplaced(view, pod.ordinal());
    if (misplaced.isPresent()) {
      return misplaced.filter(_ -> pod.ordinal() < view.size()).flatMap(Trouble::await);
    }
    if (!view.mayAdd()) {
      return view.quorumAtRisk(
          "%s joins once enough voters are healthy for one more", view.pod(pod.ordinal()));
    }
    return Optional.of(joining(view, pod, node));
  }

  private static Step joining(View view, Pod pod, NodeStatus node) {
    if (!FoundingOnce.claimMarked(view, pod.ordinal())) {
      return new Step.Wait(
          "MarksMissing",
          "the volume claim of %s does not carry cluster %s yet"
              .formatted(view.pod(pod.ordinal()), View.hex(view.cluster())));
    }
    var addresses =
        view.voters().stream().filter(v -> v.ordinal() != pod.ordinal()).map(Member::peer).toList();
    return new Step.Join(pod.ordinal(), node.incarnation(), addresses);
  }

  private static Optional<Step> awaitMissing(View view) {
    for (int ordinal = 0; ordinal < view.goal(); ordinal++) {
      var node = view.facts().pod(ordinal).filter(p -> !p.deleting()).flatMap(Pod::node);
      // The replacement says what its spare waits for.
      boolean awaited = ordinal < view.size() || node.filter(n -> !n.blank()).isPresent();
      if (view.memberAt(ordinal).isEmpty() && awaited) {
        var name = view.pod(ordinal);
        if (node.filter(view::isForeign).isPresent()) {
          return View.wait(
              "ForeignData",
              "%s holds data of cluster %s, not of %s: it can be the last copy of that cluster, so copy what you need before you delete its volume claim and the pod",
              name,
              View.hex(node.get().cluster()),
              View.hex(view.cluster()));
        }
        var listed =
            view.members().stream()
                .filter(m -> node.filter(n -> n.member() == m.id()).isPresent())
                .findFirst();
        if (listed.isPresent()) {
          return NewAddresses.introduce(view)
              .or(
                  () ->
                      View.wait(
                          "AddressDiffers",
                          "the member of %s is listed at %s; if that lasts, delete the pod, and the next one announces its own address",
                          name,
                          listed.get().peer()));
        }
        var misplaced = Spare.misplaced(view, ordinal);
        if (misplaced.isPresent()) {
          return misplaced.get().await();
        }
        return node.isPresent()
            ? View.wait(
                "PodsStarting",
                "%s holds member %s, which the cluster does not know",
                name,
                View.hex(node.get().member()))
            : View.wait(
                "PodsStarting",
                "waiting for %s to answer%s",
                name,
                view.facts()
                    .pod(ordinal)
                    .map(Pod::trouble)
                    .filter(t -> !t.isEmpty())
                    .map(" (%s)"::formatted)
                    .orElse(""));
      }
    }
    return Optional.empty();
  }
}
