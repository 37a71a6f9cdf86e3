package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Recovery.Outcome;
import dev.kelvin.operator.facts.Wanted.RecoveryWish;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Recovers a cluster that lost its quorum: one survivor continues alone. This happens only if the
 * spec asks for it with a new name. The last name is never used again, whatever the result was.
 *
 * <p>If a quorum answers, the recovery is refused and its name is used up. Otherwise the recovery
 * would begin when the quorum is lost at some later time.
 *
 * <p>The survivor of a recovery that has begun cannot be changed, because it may already continue
 * alone. If it comes back without its data, this recovery ends, and another one can name another
 * survivor.
 */
final class QuorumRecovery implements Concern {
  /** The reason while the recovery that the spec asks for cannot begin or continue. */
  static final String WAITS = "RecoveryWaits";

  /** A leader that was heard from within this time may still exist. */
  private static final Duration SILENCE = Duration.ofSeconds(5);

  /**
   * For this time after a KvCluster was created or woken, no recovery begins. The spec of a
   * KvCluster that was created again may still ask for an earlier recovery, and its pods do not
   * start at the same moment.
   */
  private static final Duration START = Duration.ofMinutes(1);

  @Override
  public Optional<Step> next(View view) {
    var begun = begun(view);
    return begun.isPresent()
        ? carryOut(view, begun.get())
        : wish(view)
            .filter(w -> view.founding().isPresent())
            .flatMap(w -> survivor(view, w).flatMap(ordinal -> begin(view, w.name(), ordinal)));
  }

  /** The recovery that has begun and has not ended. */
  private static Optional<Recovery> begun(View view) {
    return view.recovery().filter(r -> r.outcome() == Outcome.BEGUN);
  }

  /** The recovery that the spec asks for, if it has a new name. */
  private static Optional<RecoveryWish> wish(View view) {
    return view.wanted()
        .recovery()
        .filter(w -> view.recovery().filter(r -> r.name().equals(w.name())).isEmpty());
  }

  /** The ordinal of the survivor that the spec names; empty if there is no such pod. */
  private static Optional<Integer> survivor(View view, RecoveryWish wish) {
    return ordinals(view).filter(o -> view.pod(o).equals(wish.survivor())).findFirst();
  }

  private static Stream<Integer> ordinals(View view) {
    return IntStream.range(0, Math.max(Children.size(view), view.wanted().replicas())).boxed();
  }

  /** What is wrong with the survivor that the spec names; empty if it is a pod of the cluster. */
  static Optional<String> mistake(View view) {
    return wish(view)
        .filter(w -> survivor(view, w).isEmpty())
        .map(
            w ->
                "recovery %s does not begin: its survivor, %s, is none of the pods, which are %s"
                    .formatted(
                        w.name(),
                        w.survivor(),
                        ordinals(view).map(view::pod).collect(Collectors.joining(", "))));
  }

  private static Optional<Step> carryOut(View view, Recovery recovery) {
    boolean done =
        view.founding().isPresent()
            && view.cluster() == recovery.to()
            && view.ours().findAny().isPresent();
    if (done) {
      return view.serving().isPresent()
          ? Optional.of(new Step.RecordRecovery(recovery.with(Outcome.DONE)))
          : Optional.empty();
    }
    var survivor = view.facts().pod(recovery.survivor()).flatMap(Pod::node);
    if (survivor.isEmpty()) {
      return View.wait(
          WAITS,
          "recovery %s goes on when %s, member %s, answers; only if its disk is lost for good, delete its volume claim and the pod: this recovery then ends, and another one can name another survivor",
          recovery.name(),
          view.pod(recovery.survivor()),
          View.hex(recovery.member()));
    }
    boolean lost = survivor.get().member() != recovery.member();
    return Optional.of(
        lost || hasQuorum(view)
            ? new Step.RecordRecovery(recovery.with(Outcome.REFUSED))
            : new Step.Recover(recovery));
  }

  private static boolean hasQuorum(View view) {
    return view.serving().isPresent() || view.outsideLeader().isPresent() || Quorum.answers(view);
  }

  private static Optional<Step> begin(View view, String name, int ordinal) {
    if (view.voters().isEmpty()) {
      // No node with data answers, so there is neither a survivor nor a quorum.
      return Optional.empty();
    }
    if (hasQuorum(view)) {
      return Optional.of(
          new Step.RecordRecovery(
              new Recovery(name, Outcome.REFUSED, ordinal, 0, view.cluster(), view.cluster())));
    }
    if (view.now().isBefore(view.facts().started().plus(START))) {
      return View.wait(WAITS, "recovery %s waits: other members may still be starting", name);
    }
    if (view.ours().anyMatch(QuorumRecovery::hearsLeader) || Quorum.mayServe(view)) {
      return View.wait(WAITS, "recovery %s waits: there are still signs of a leader", name);
    }
    var survivor =
        view.facts()
            .pod(ordinal)
            .flatMap(Pod::node)
            .filter(n -> view.isOurs(n) && n.state() == NodeStatus.State.VOTER);
    if (survivor.isEmpty()) {
      return View.wait(
          WAITS, "recovery %s waits for %s to answer as a voter", name, view.pod(ordinal));
    }
    var best = Quorum.best(view).orElseThrow();
    if (Quorum.BY_LAST_ENTRY.compare(survivor.get(), best.node().orElseThrow()) < 0) {
      return View.wait(
          WAITS,
          "recovery %s is not begun: %s has more than %s; name that one",
          name,
          view.pod(best.ordinal()),
          view.pod(ordinal));
    }
    return Optional.of(
        new Step.RecordRecovery(
            new Recovery(
                name,
                Outcome.BEGUN,
                ordinal,
                survivor.get().member(),
                view.cluster(),
                view.facts().freshId())));
  }

  private static boolean hearsLeader(NodeStatus node) {
    return node.leader() != 0 && node.silence().filter(s -> s.compareTo(SILENCE) < 0).isPresent();
  }
}
