package dev.kelvin.admin;

import dev.kelvin.admin.AdminService.Refused;
import dev.kelvin.datadir.Identity;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.StatusResponseOrBuilder;
import dev.kelvin.raft.Quorum;
import dev.kelvin.store.model.Member;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks the other members whether this one may continue alone after a lost quorum. */
final class SurvivorChecks {
  private static final Comparator<StatusResponseOrBuilder> BY_LAST_ENTRY =
      Comparator.comparingLong(StatusResponseOrBuilder::getLastTerm)
          .thenComparingLong(StatusResponseOrBuilder::getLastIndex);

  private final ManagedNode node;
  private final AdminClient others;

  SurvivorChecks(ManagedNode node, AdminClient others) {
    this.node = node;
    this.others = others;
  }

  /**
   * @param bestOnly whether to refuse also if another member has more data, or was recovered
   * @throws Refused if this member may not continue alone
   */
  void check(boolean bestOnly) {
    var identity = node.identity();
    var members = node.cluster().members();
    if (members.stream().noneMatch(m -> m.id() == identity.memberId())) {
      throw refusal("this node does not have the data of its cluster yet");
    }
    var answers = askAll(members);
    refuseWhileQuorumAnswers(members, answers, identity);
    if (bestOnly) {
      refuseUnlessBest(answers, identity);
    }
  }

  /** Returns the status of each other member that answers. */
  private Map<Member, StatusResponse> askAll(List<Member> members) {
    var asked = new LinkedHashMap<Member, CompletableFuture<Optional<StatusResponse>>>();
    for (var member : members) {
      if (member.id() != node.identity().memberId()) {
        asked.put(member, new CompletableFuture<>());
        others.status(member, asked.get(member)::complete);
      }
    }
    var answers = new LinkedHashMap<Member, StatusResponse>();
    asked.forEach(
        (member, answer) -> NodeAdmin.await(answer).ifPresent(s -> answers.put(member, s)));
    return answers;
  }

  private void refuseWhileQuorumAnswers(
      List<Member> members, Map<Member, StatusResponse> answers, Identity self) {
    var voters = members.stream().filter(m -> !m.learner()).toList();
    long answering =
        voters.stream()
            .filter(
                m ->
                    m.id() == self.memberId()
                        ? node.state() != NodeState.ABSTAINING
                        : answers.containsKey(m) && votes(answers.get(m), m, self))
            .count();
    if (answering < Quorum.majority(voters.size())
        && voters.stream()
            .allMatch(
                m ->
                    m.id() == self.memberId()
                        || answers.containsKey(m) && runs(answers.get(m), m, self))) {
      throw refusal("all voters answer, so the cluster goes on by itself: nothing to recover from");
    }
    if (answering >= Quorum.majority(voters.size())) {
      throw refusal(
          "%d of %d voters answer, a quorum: nothing to recover from"
              .formatted(answering, voters.size()));
    }
  }

  private void refuseUnlessBest(Map<Member, StatusResponse> answers, Identity self) {
    for (var other : answers.values()) {
      if (other.getAncestorsList().contains(self.clusterId())) {
        throw refusal(other.getName() + " was recovered already");
      }
    }
    var log = node.group().orElseThrow(() -> new Refused(ApiError.STOPPED)).log();
    var own = StatusResponse.newBuilder().setLastTerm(log.lastTerm()).setLastIndex(log.lastIndex());
    var best =
        answers.values().stream()
            .filter(s -> s.getClusterId() == self.clusterId())
            .max(BY_LAST_ENTRY)
            .filter(s -> BY_LAST_ENTRY.compare(s, own) > 0);
    if (best.isPresent()) {
      throw refusal(
          "member %016x (%s) has more data than this one: recover it instead, or stop it"
              .formatted(best.get().getMemberId(), best.get().getName()));
    }
  }

  /** Whether a voter answers as such. One that still opens its data votes soon. */
  static boolean votes(StatusResponse status, Member member, Identity self) {
    return runs(status, member, self) && status.getAbstention().isEmpty();
  }

  private static boolean runs(StatusResponse status, Member member, Identity self) {
    return (status.getState() == State.VOTER || status.getState() == State.STARTING)
        && status.getMemberId() == member.id()
        && status.getClusterId() == self.clusterId();
  }

  private static Refused refusal(String why) {
    return new Refused(ApiError.failedPrecondition(why));
  }
}
