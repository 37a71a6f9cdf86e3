package dev.kelvin.operator.model;

import dev.kelvin.operator.decide.Step;
import java.util.Set;
import java.util.stream.Stream;

/** What must hold when the operator takes a member or a volume away. */
final class ReplacementChecks {
  private ReplacementChecks() {}

  /** The size is the number of members that the operator works towards. */
  static void harmless(ModelRaft raft, Step step, int size) {
    var truth = raft.truth();
    if (truth == null) {
      return;
    }
    switch (step) {
      case Step.Remove(_, long member, _, _) ->
          truth.voters().stream()
              .filter(voter -> voter.id() == member)
              .forEach(voter -> removes(raft, voter, size));
      case Step.Join(int ordinal, _, _) when ordinal >= size ->
          Checks.check(
              truth.members().stream().anyMatch(member -> member.ordinal() == ordinal)
                  || isApart(raft, ordinal, size),
              "lets the spare join on a machine that has a member");
      case Step.DeleteClaim(var id, _) -> {
        var claim = raft.kube.claims.get(id.ordinal());
        Checks.check(
            claim == null
                || !claim.uid.equals(id.uid())
                || claim.disk.blank()
                || claim.mayGo
                || (raft.kube.wanted.deleteClaims() && id.ordinal() >= size),
            "deletes a claim with its data, which nobody has asked for: %s",
            step);
      }
      default -> {}
    }
  }

  private static void removes(ModelRaft raft, Disk.Peer voter, int size) {
    var truth = raft.truth();
    var kube = raft.kube;
    Checks.check(
        raft.alive(truth, voter.id()).isEmpty() || raft.living(truth) > size,
        "removes %d, and leaves fewer healthy voters than %d",
        voter.id(),
        size);
    var pod = kube.pods.get(voter.ordinal());
    if (voter.ordinal() >= size || pod == null || pod.disk.member != voter.id()) {
      return;
    }
    long successors =
        kube.pods.values().stream()
            .filter(other -> other != pod)
            .filter(
                other ->
                    truth.members().stream().anyMatch(member -> member.ordinal() == other.ordinal)
                        || (other.running
                            && (other.ordinal < size || isApart(raft, other.ordinal, size))))
            .count();
    Checks.check(
        successors >= size,
        "removes %d before a successor runs, or with one on a machine that has a member",
        voter.id());
  }

  /** Whether a pod has a machine without a voter, or the voters are not spread anyway. */
  private static boolean isApart(ModelRaft raft, int ordinal, int size) {
    var pods = raft.kube.pods;
    var taken =
        raft.truth().voters().stream()
            .flatMap(voter -> Stream.ofNullable(pods.get(voter.ordinal())))
            .flatMap(pod -> ModelMachines.of(pod, raft.kube).stream())
            .toList();
    boolean spread = size > 1 && taken.size() > 1 && Set.copyOf(taken).size() == taken.size();
    return !spread || !taken.contains(pods.get(ordinal).machine);
  }
}
