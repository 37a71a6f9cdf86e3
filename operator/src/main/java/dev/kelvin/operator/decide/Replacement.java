package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A pod whose member has to be replaced, or that has lost its member and cannot join as it is.
 *
 * @param member empty once it is removed
 */
@NullMarked
record Replacement(Pod pod, Optional<Member> member, Cause cause) {
  /** Why a member is replaced. The first one that applies counts. */
  enum Cause {
    UNREACHABLE("its Kubernetes node is unreachable"),
    REQUESTED("its replacement was requested"),
    DAMAGED("its data is damaged"),
    EMPTY("its pod came back with an empty disk"),
    /** Its volume was given up, and the cause has passed since. */
    BEGUN("its member was replaced"),
    MISFIT("it moves to a new volume");

    final String text;

    Cause(String text) {
      this.text = text;
    }

    /** Whether the new member gets the same pod and volume. */
    boolean isInPlace() {
      return this == DAMAGED || this == EMPTY;
    }
  }

  /** Those of the pods below this ordinal, the lowest first. */
  static List<Replacement> below(View view, int size) {
    if (view.serving().isEmpty()) {
      return List.of();
    }
    var found = new ArrayList<Replacement>();
    for (var pod : view.facts().pods()) {
      var member = view.memberAt(pod.ordinal());
      Stream.of(Cause.values())
          .filter(cause -> pod.ordinal() < size && applies(view, cause, pod, member))
          .findFirst()
          .ifPresent(cause -> found.add(new Replacement(pod, member, cause)));
    }
    return List.copyOf(found);
  }

  private static boolean applies(View view, Cause cause, Pod pod, Optional<Member> member) {
    var node = pod.node().filter(_ -> !pod.deleting());
    var claim = view.facts().claim(pod.ordinal());
    return switch (cause) {
      case UNREACHABLE -> Outages.isDue(view, pod);
      case REQUESTED ->
          member
              .map(Member::id)
              .or(() -> node.map(NodeStatus::member))
              .filter(id -> id != 0 && id == view.wanted().replacedMember())
              .filter(_ -> node.filter(n -> n.blank() || view.isForeign(n)).isEmpty())
              .isPresent();
      case DAMAGED ->
          Damage.has(view, pod)
              && member.stream().allMatch(m -> m.id() == node.orElseThrow().member());
      case EMPTY ->
          node.filter(n -> member.filter(m -> hasLostItsDisk(m, n)).isPresent()).isPresent();
      case BEGUN ->
          member.isEmpty()
              && (claim.filter(c -> c.abandonedBy() == view.cluster()).isPresent()
                  || (view.losesVolume(pod.ordinal()) && holdsNothing(view, pod)));
      case MISFIT ->
          claim.filter(c -> Misfits.isToMove(view, c)).isPresent()
              && member.map(m -> !m.learner()).orElseGet(() -> holdsNothing(view, pod));
    };
  }

  /** A member without an incarnation was added before its node joined. */
  static boolean hasLostItsDisk(Member member, NodeStatus node) {
    return node.blank() && member.incarnation() != 0 && member.incarnation() != node.incarnation();
  }

  /** Only the node can tell that its volume has no data of another cluster. */
  private static boolean holdsNothing(View view, Pod pod) {
    return pod.node()
        .filter(
            node ->
                node.state() == NodeStatus.State.WAITING
                    || (node.state() == NodeStatus.State.REMOVED
                        && node.cluster() == view.cluster()))
        .isPresent();
  }

  int ordinal() {
    return pod.ordinal();
  }

  /** Whether a voter is to leave its pod and volume, so that another pod has to be there first. */
  boolean needsSuccessor() {
    return !cause.isInPlace() && member.filter(m -> !m.learner()).isPresent();
  }
}
