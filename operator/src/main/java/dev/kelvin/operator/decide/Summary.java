package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.VolumeSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the status reports about a cluster besides its conditions.
 *
 * @param leader ordinal of the leader's pod; empty if no leader is known, or if it is no pod of the
 *     StatefulSet
 * @param ready number of members that are healthy voters
 * @param version lowest version of the members that answer; empty if none answers
 * @param volumes what the status is to record of the volumes; empty for no change
 */
public record Summary(
    Optional<Founding> founding,
    Optional<Integer> leader,
    List<OneMember> members,
    int ready,
    Optional<String> version,
    Optional<VolumeSpec> volumes) {

  public enum Role {
    LEADER,
    FOLLOWER,
    LEARNER
  }

  /**
   * A member in the status.
   *
   * @param ordinal ordinal of its pod; -1 if it is no pod of the StatefulSet
   * @param lag number of entries that the member is behind the leader; empty if there is no leader
   * @param version empty if the member does not answer
   * @param abstention why the member abstains; empty if it does not, or does not answer
   */
  public record OneMember(
      long id,
      int ordinal,
      Role role,
      boolean healthy,
      Optional<Long> lag,
      Optional<String> version,
      Optional<String> abstention) {}

  static Summary of(View view) {
    var members =
        view.members().stream()
            .sorted(Comparator.comparingInt(view::ordinalOf).thenComparingLong(Member::id))
            .map(m -> one(view, m))
            .toList();
    return new Summary(
        view.founding(),
        view.members().stream()
            .filter(view::leads)
            .map(view::ordinalOf)
            .filter(ordinal -> ordinal >= 0)
            .findFirst(),
        members,
        (int) members.stream().filter(OneMember::healthy).count(),
        members.stream()
            .flatMap(m -> m.version().stream())
            .min(Comparator.comparing(Summary::sortable)),
        Volumes.reached(view));
  }

  private static OneMember one(View view, Member member) {
    var role = member.learner() ? Role.LEARNER : view.leads(member) ? Role.LEADER : Role.FOLLOWER;
    var lag =
        view.serving().map(l -> view.leads(member) ? 0L : Math.max(0, l.commit() - member.match()));
    return new OneMember(
        member.id(),
        view.ordinalOf(member),
        role,
        view.healthy(member) || view.isOnlySilent(member),
        lag,
        view.nodeOf(member).map(NodeStatus::version),
        view.nodeOf(member).filter(NodeStatus::abstains).map(n -> n.history().abstention()));
  }

  /** The version in a form that can be sorted as text, so that 0.10 comes after 0.9. */
  private static String sortable(String version) {
    var sortable = new StringBuilder();
    for (var part : version.split("[.-]")) {
      if (part.matches("[0-9]{1,9}")) {
        sortable.repeat('0', 9 - part.length());
      }
      sortable.append(part).append('.');
    }
    return sortable.toString();
  }
}
