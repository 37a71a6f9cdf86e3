package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Refusal;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Wanted;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Answers the questions that the concerns have about the facts: who leads, who is a member, and who
 * is healthy.
 *
 * <p>Only a leader that has recently heard from a majority of its voters, and whose member list is
 * settled, is trusted for membership changes ({@link #leader}). Without any leader, the members
 * come from the answering node that has applied the most entries. They may be outdated then.
 */
final class View {
  /**
   * How many entries a healthy voter may be behind. Nodes have the same limit for learners that
   * become voters.
   */
  static final long MAX_LAG = 5_000;

  private final Facts facts;
  private final Instant now;
  private final Optional<Founding> founding;
  private final Optional<Recovery> recovery;
  private final Optional<NodeStatus> serving;
  private final Optional<NodeStatus> leader;
  private final List<Member> members;
  private final List<Member> voters;
  private final List<Member> healthy;
  private final Optional<Operation> operation;
  private final boolean spare;

  View(Facts facts, Instant now) {
    this.operation = Optional.empty();
    this.spare = false;
    this.facts = facts;
    this.now = now;
    this.founding = facts.recorded().founding();
    this.recovery =
        furthest(facts.recorded().recovery(), facts.statefulSet().flatMap(StatefulSet::recovery));
    this.serving = findLeader();
    this.leader = serving.filter(NodeStatus::settled);
    this.members =
        serving
            .or(() -> ours().max(Comparator.comparingLong(n -> n.commit() - n.lag())))
            .map(NodeStatus::members)
            .orElse(List.of());
    this.voters = members.stream().filter(m -> !m.learner()).toList();
    this.healthy = voters.stream().filter(this::isHealthy).toList();
  }

  private View(View seen, Optional<Operation> operation, boolean spare) {
    this.operation = operation;
    this.spare = spare;
    facts = seen.facts;
    now = seen.now;
    founding = seen.founding;
    recovery = seen.recovery;
    serving = seen.serving;
    leader = seen.leader;
    members = seen.members;
    voters = seen.voters;
    healthy = seen.healthy;
  }

  /**
   * The later state of a recovery. The status may have been wiped, or the StatefulSet may not be
   * marked yet.
   */
  private static Optional<Recovery> furthest(Optional<Recovery> a, Optional<Recovery> b) {
    if (a.isPresent() && b.isPresent() && a.get().name().equals(b.get().name())) {
      return a.get().outcome() == Recovery.Outcome.BEGUN ? b : a;
    }
    return a.or(() -> b);
  }

  private Optional<NodeStatus> findLeader() {
    var first = ours().filter(NodeStatus::leads).max(Comparator.comparingLong(NodeStatus::term));
    return first.filter(
        l -> {
          boolean succeeded =
              ours()
                  .anyMatch(
                      n -> n.term() > l.term() && n.leader() != 0 && n.leader() != l.member());
          var known = l.members().stream().filter(m -> !m.learner()).toList();
          long heard = known.stream().filter(m -> m.id() == l.member() || m.active()).count();
          return !succeeded && heard >= majority(known.size());
        });
  }

  Facts facts() {
    return facts;
  }

  Wanted wanted() {
    return facts.wanted();
  }

  Instant now() {
    return now;
  }

  Optional<Founding> founding() {
    return founding;
  }

  Optional<Recovery> recovery() {
    return recovery;
  }

  Optional<Operation> operation() {
    return operation;
  }

  View during(Optional<Operation> inFlight) {
    return new View(this, inFlight, spare);
  }

  boolean isDuring(Operation.Kind kind) {
    return operation.filter(o -> o.kind() == kind).isPresent();
  }

  View withSpare() {
    return new View(this, operation, true);
  }

  /** This is {@code spec.replicas}, unless an operation keeps the number with which it began. */
  int size() {
    return operation.map(Operation::members).orElse(wanted().replicas());
  }

  /** The number of pods that the cluster is to have now, with the spare of a replacement. */
  int goal() {
    return spare ? size() + 1 : size();
  }

  /**
   * Whether a member is to leave: it is above the goal, and also above {@code spec.replicas}, which
   * may be larger while an operation keeps the number of members.
   */
  boolean isSurplus(Member member) {
    return member.ordinal() >= Math.max(goal(), wanted().replicas());
  }

  /** The nodes that answer and say that they are members of this cluster. */
  Stream<NodeStatus> ours() {
    return facts.pods().stream().flatMap(p -> p.node().stream()).filter(this::isOurs);
  }

  boolean isOurs(NodeStatus node) {
    return founding.isPresent()
        && node.cluster() == founding.get().clusterId()
        && (node.state() == NodeStatus.State.VOTER || node.state() == NodeStatus.State.LEARNER);
  }

  /** Whether a node has data of another cluster. */
  boolean isForeign(NodeStatus node) {
    return founding.isPresent()
        && node.cluster() != 0
        && node.cluster() != founding.get().clusterId();
  }

  /** The leader, if its member list is settled. Only then can membership changes be based on it. */
  Optional<NodeStatus> leader() {
    return leader;
  }

  /** The leader, whether its member list is settled or not. In both cases it serves clients. */
  Optional<NodeStatus> serving() {
    return serving;
  }

  /**
   * The member that leads although it is no pod. The operator cannot ask it, but a majority of the
   * voters follows it.
   */
  Optional<Member> outsideLeader() {
    return serving.isPresent()
        ? Optional.empty()
        : voters().stream()
            .filter(v -> v.ordinal() < 0 && 1 + followers(v) >= majority(voters().size()))
            .findFirst();
  }

  private long followers(Member leader) {
    return ours()
        .filter(n -> n.state() == NodeStatus.State.VOTER && n.leader() == leader.id())
        .filter(n -> !n.abstains())
        .count();
  }

  long cluster() {
    return founding.orElseThrow().clusterId();
  }

  /** The members according to the leader. Without a leader, the list may be outdated. */
  List<Member> members() {
    return members;
  }

  List<Member> voters() {
    return voters;
  }

  Optional<Member> learner() {
    return members.stream().filter(Member::learner).findFirst();
  }

  Optional<Member> memberAt(int ordinal) {
    return members.stream().filter(m -> m.ordinal() == ordinal).findFirst();
  }

  /**
   * The highest ordinal of a member that can have a pod; -1 if there is none. Every client can add
   * a member with the address of a pod that never existed. No pods are created for such a member.
   */
  int highestMember() {
    int pods = facts.statefulSet().map(StatefulSet::replicas).orElse(0);
    int limit = Math.max(pods, Wanted.MAX_REPLICAS + 1);
    return members.stream().mapToInt(Member::ordinal).filter(o -> o < limit).max().orElse(-1);
  }

  /** The node of a member; empty if it does not answer, or if its pod has other data. */
  Optional<NodeStatus> nodeOf(Member member) {
    return facts.pods().stream()
        .flatMap(p -> p.node().stream())
        .filter(n -> n.member() == member.id() && isOurs(n))
        .findFirst();
  }

  Optional<Pod> podOf(Member member) {
    return facts.pods().stream()
        .filter(p -> p.node().filter(n -> n.member() == member.id() && isOurs(n)).isPresent())
        .findFirst();
  }

  /** The ordinal of the pod that runs a member, even if its listed address is another one. */
  int ordinalOf(Member member) {
    return podOf(member).map(Pod::ordinal).orElse(member.ordinal());
  }

  /**
   * Whether a member is a voter that works. The leader must have heard from it recently, and it
   * must have caught up. If it is a pod of the StatefulSet, it must also answer, and neither
   * abstain nor be in deletion. Without a leader, no member is healthy.
   */
  boolean healthy(Member member) {
    return healthy.contains(member);
  }

  private boolean isHealthy(Member member) {
    if (!caughtUp(member)) {
      return false;
    }
    if (member.ordinal() < 0) {
      return true;
    }
    return podOf(member)
        .filter(p -> !p.deleting())
        .flatMap(Pod::node)
        .filter(n -> n.state() == NodeStatus.State.VOTER && n.lag() <= MAX_LAG && !n.abstains())
        .isPresent();
  }

  /** Whether a member is active and has caught up, according to the leader. */
  boolean caughtUp(Member member) {
    return serving
        .filter(
            l ->
                l.member() == member.id()
                    || (member.active() && l.commit() - member.match() <= MAX_LAG))
        .isPresent();
  }

  /** Whether the leader hears from a member, even if the operator does not. */
  boolean works(Member member) {
    return leads(member) || (serving.isPresent() && member.active());
  }

  /** Whether a voter is healthy as far as the leader can tell, and gives the operator no answer. */
  boolean isOnlySilent(Member member) {
    return !member.learner()
        && caughtUp(member)
        && facts
            .pod(member.ordinal())
            .filter(p -> p.node().isEmpty() && p.ready() && !p.deleting())
            .isPresent();
  }

  boolean leads(Member member) {
    return serving.filter(l -> l.member() == member.id()).isPresent();
  }

  long healthyWithout(Member member) {
    return healthy.size() - (healthy(member) ? 1 : 0);
  }

  /** Whether the other voters are a healthy quorum while the pod of this member is away. */
  boolean mayMiss(Member member) {
    return leader.isPresent()
        && (member.learner() || healthyWithout(member) >= majority(voters().size()));
  }

  /** Whether there is a healthy quorum after one more voter is added. */
  boolean mayAdd() {
    return leader.isPresent() && healthy.size() + 1 >= majority(voters().size() + 1);
  }

  boolean hasHealthyQuorum() {
    return leader.isPresent() && healthy.size() >= majority(voters().size());
  }

  /** Whether as many pods as the cluster is to have are healthy voters that keep their volumes. */
  boolean isWhole() {
    return healthy.stream().filter(v -> v.ordinal() >= 0 && !losesVolume(v.ordinal())).count()
        >= size();
  }

  /** Whether new claims get the class and the size in the spec. */
  boolean hasWantedTemplate() {
    return facts
        .statefulSet()
        .filter(set -> set.volumeBytes() == wanted().volumeBytes())
        .filter(set -> set.storageClass().equals(wanted().storageClass()))
        .isPresent();
  }

  /** The lowest ordinal below this number whose pod has no voter. */
  OptionalInt vacancy(int size) {
    return IntStream.range(0, size)
        .filter(o -> memberAt(o).filter(m -> !m.learner()).isEmpty())
        .findFirst();
  }

  static int majority(int voters) {
    return voters / 2 + 1;
  }

  String pod(int ordinal) {
    return wanted().pod(ordinal);
  }

  String claim(int ordinal) {
    return "data-" + pod(ordinal);
  }

  /**
   * Whether the volume claim of a pod is being deleted. Kubernetes waits only for the pod's end.
   */
  boolean losesVolume(int ordinal) {
    return facts.claim(ordinal).filter(Claim::deleting).isPresent();
  }

  /** Whether the data of a pod ends with it. */
  boolean losesData(int ordinal) {
    return wanted().ephemeral() || losesVolume(ordinal);
  }

  /**
   * The name of a member in messages. If it is no pod, only a person can repair or remove it, and
   * the text says how.
   */
  String describe(Member member) {
    int ordinal = ordinalOf(member);
    return ordinal >= 0
        ? pod(ordinal)
        : "member %1$s at %2$s, which is none of the pods (see that it runs, or remove it: etcdctl member remove %1$s)"
            .formatted(hex(member.id()), member.peer());
  }

  /**
   * Waits until a step no longer costs the quorum. The message names the voters that are no pods,
   * because they count for the quorum and only a person can do something about them.
   */
  Optional<Step> quorumAtRisk(String message, String pod) {
    var outsiders = voters().stream().filter(v -> v.ordinal() < 0).map(this::describe).toList();
    return wait(
        "QuorumAtRisk",
        "%s%s",
        message.formatted(pod),
        outsiders.isEmpty() ? "" : "; the quorum counts " + String.join(", ", outsiders));
  }

  /** An ID in the form that people see: 16 hexadecimal digits. */
  static String hex(long id) {
    return "%016x".formatted(id);
  }

  /**
   * Whether the pod was created from an older template. False while the present template is
   * unknown.
   */
  boolean outdated(Pod pod) {
    return facts.statefulSet().isPresent()
        && facts.statefulSet().get().settled()
        && !Objects.equals(pod.revision(), facts.statefulSet().get().revision());
  }

  /** The first refusal with this reason. */
  Optional<Refusal> refusal(Refusal.Reason reason) {
    return facts.refusals().stream().filter(r -> r.reason() == reason).findFirst();
  }

  /** Whether a step was refused and it is not yet time to try it again. */
  boolean waitsAsRefused(Step step) {
    return step.canWait()
        && facts.refusals().stream().anyMatch(r -> !r.due() && r.step().equals(step.toString()));
  }

  static Optional<Step> wait(String reason, String message, Object... values) {
    return Optional.of(new Step.Wait(reason, message.formatted(values)));
  }
}
