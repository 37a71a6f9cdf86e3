package dev.kelvin.operator.model;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.kelvin.operator.decide.Decide;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Auth.Managed;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Tasks;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.facts.VolumeSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The model finds what other operators did wrong: each mistake here ends some seed's run. */
class BrokenDecisionsTest {
  private static final int SEEDS = 2000;

  /** A mistake: another step for these facts, or empty where the right one is taken. */
  private interface Mistake {
    Optional<Step> instead(Facts facts, Decision right);
  }

  private static void caught(Mistake mistake, String finding) {
    caught(mistake, 0, finding);
  }

  private static void caught(Mistake mistake, long from, String finding) {
    caughtDeciding(with(mistake), from, finding);
  }

  private static void caughtInMoves(Mistake mistake, String finding) {
    caughtIn(seed -> Scenario.withMoves(seed, with(mistake)), 0, finding);
  }

  private static BiFunction<Facts, Instant, Decision> with(Mistake mistake) {
    return (facts, now) -> {
      var right = Decide.decide(facts, now);
      return mistake
          .instead(facts, right)
          .map(
              step ->
                  new Decision(
                      step, right.budget(), right.operation(), right.conditions(), right.summary()))
          .orElse(right);
    };
  }

  private static void caughtDeciding(
      BiFunction<Facts, Instant, Decision> decide, long from, String finding) {
    caughtIn(seed -> new Scenario(seed, decide), from, finding);
  }

  private static void caughtIn(LongFunction<Scenario> lives, long from, String finding) {
    for (long seed = from; seed < from + SEEDS; seed++) {
      try {
        lives.apply(seed).run();
      } catch (AssertionError e) {
        assertTrue(e.getMessage().startsWith("seed " + seed + ": "), e.getMessage());
        assertTrue(e.getMessage().contains(finding), e.getMessage());
        return;
      }
    }
    fail("not caught in " + SEEDS + " seeds");
  }

  /** The marks on StatefulSet and claims are taken for whatever the status says. */
  @Test
  void foundingAgainWhenTheStatusIsWiped() {
    caughtDeciding(
        (facts, now) -> Decide.decide(trustingTheStatus(facts), now), 0, "founded 2 times");
  }

  private static Facts trustingTheStatus(Facts facts) {
    var founding = facts.recorded().founding();
    return new Facts(
        facts.wanted(),
        facts.recorded(),
        facts
            .statefulSet()
            .map(
                s ->
                    new StatefulSet(
                        s.replicas(),
                        s.revision(),
                        s.settled(),
                        s.children(),
                        s.founding().isPresent() ? founding : Optional.empty(),
                        s.recovery(),
                        s.volumeBytes(),
                        s.snapshot(),
                        s.ours(),
                        s.leaving(),
                        s.trouble(),
                        s.sizeBeforeHibernation(),
                        s.storageClass())),
        founding.isPresent()
            ? facts.pods()
            : facts.pods().stream().filter(p -> p.ordinal() == 0).toList(),
        facts.claims().stream()
            .map(
                c ->
                    new Claim(
                        c.ordinal(),
                        c.uid(),
                        c.founding().isPresent() ? founding : Optional.empty(),
                        c.bytes(),
                        c.capacity(),
                        c.expandable(),
                        c.deleting(),
                        c.owned(),
                        c.provided(),
                        false,
                        "",
                        c.origin(),
                        c.created(),
                        c.provisioned(),
                        c.spare(),
                        c.abandonedBy(),
                        c.uidMark()))
            .toList(),
        facts.refusals(),
        facts.unwritten(),
        facts.upgrade(),
        facts.since(),
        facts.started(),
        facts.unavailableSince(),
        facts.tls(),
        facts.auth(),
        facts.freshId(),
        Tasks.NONE,
        Placement.UNKNOWN);
  }

  @Test
  void foundingOnWhateverFirstPodThereIs() {
    caught(
        (facts, right) ->
            facts
                .pod(0)
                .flatMap(Pod::node)
                .filter(n -> n.state() == NodeStatus.State.WAITING)
                .map(
                    n ->
                        new Step.Bootstrap(
                            0, new Founding(facts.freshId(), n.incarnation()), false)),
        "founded 2 times");
  }

  @Test
  void foundingOfNothingWhereASnapshotIsNamed() {
    caught(
        (facts, right) ->
            right.step() instanceof Step.Bootstrap(int ordinal, var founding, boolean snapshot)
                    && snapshot
                ? Optional.of(new Step.Bootstrap(ordinal, founding, false))
                : Optional.empty(),
        256,
        "founds a cluster without the snapshot");
  }

  /** Silence is taken for a cluster that is not founded. */
  @Test
  void mountingTheSnapshotWheneverNoNodeAnswers() {
    caught(
        (facts, right) ->
            facts.wanted().founding().isPresent()
                    && facts.pods().stream().allMatch(p -> p.node().isEmpty())
                ? facts
                    .statefulSet()
                    .filter(s -> !s.snapshot())
                    .map(
                        s ->
                            new Step.ApplyChildren(
                                s.replicas(), s.volumeBytes(), true, Tls.Mode.OFF))
                : Optional.empty(),
        256,
        "shows the snapshot to a cluster that is founded");
  }

  @Test
  void removingAMemberBecauseItsPodIsAway() {
    caught(
        (facts, right) ->
            leader(facts)
                .filter(l -> l.members().stream().noneMatch(Member::learner))
                .flatMap(
                    l ->
                        l.members().stream()
                            .filter(m -> !m.learner() && !m.active() && m.id() != l.member())
                            .filter(m -> m.ordinal() < facts.wanted().replicas())
                            .findFirst()
                            .map(m -> new Step.Remove(l.cluster(), m.id(), m.ordinal(), "gone"))),
        "which is wanted and has its data");
  }

  @Test
  void shrinkingBeforeRemoving() {
    caught(
        (facts, right) ->
            facts
                .statefulSet()
                .filter(s -> s.replicas() > facts.wanted().replicas())
                .map(
                    s ->
                        new Step.ApplyChildren(
                            facts.wanted().replicas(), s.volumeBytes(), false, Tls.Mode.OFF)),
        "shrinks before removing");
  }

  @Test
  void trustingALeaderThatDoesNotKnowAllMembersYet() {
    caughtDeciding(
        (facts, now) ->
            Decide.decide(
                changed(
                    facts,
                    facts.recorded(),
                    facts.pods().stream().map(BrokenDecisionsTest::trusted).toList(),
                    Placement.UNKNOWN),
                now),
        // Takes an election at a bad moment: no early seed has it.
        1400,
        "shrinks before removing");
  }

  private static Pod trusted(Pod p) {
    Answer answer =
        p.answer() instanceof NodeStatus n
            ? new NodeStatus(
                n.state(),
                n.incarnation(),
                n.member(),
                n.cluster(),
                n.ancestors(),
                n.term(),
                n.leader(),
                true,
                n.commit(),
                n.lag(),
                n.lastTerm(),
                n.lastIndex(),
                n.refusal(),
                n.shortOfSpace(),
                n.alarms(),
                n.silence(),
                n.version(),
                n.format(),
                n.certificates(),
                n.members(),
                false,
                NodeStatus.Disk.UNKNOWN,
                Migration.Progress.NONE,
                Standby.NONE,
                n.drain(),
                n.history())
            : p.answer();
    return new Pod(
        p.ordinal(),
        p.uid(),
        p.version(),
        p.revision(),
        p.started(),
        p.running(),
        p.ready(),
        p.deleting(),
        p.leader(),
        p.trouble(),
        answer);
  }

  @Test
  void rollingWithoutWaiting() {
    caught(
        (facts, right) ->
            outdated(facts)
                .map(p -> new Step.DeletePod(p.ordinal(), p.uid(), p.version(), "outdated")),
        "deletes");
  }

  private static Optional<Pod> outdated(Facts facts) {
    var set = facts.statefulSet();
    return facts.pods().stream()
        .filter(p -> !p.deleting())
        .filter(p -> set.filter(s -> s.settled() && !s.revision().equals(p.revision())).isPresent())
        .findFirst();
  }

  @Test
  void changingToTlsInOneStep() {
    caught(
        (facts, right) ->
            right.step() instanceof Step.ApplyChildren(int size, long bytes, boolean snapshot, _)
                ? Optional.of(new Step.ApplyChildren(size, bytes, snapshot, facts.tls().wanted()))
                : Optional.empty(),
        -SEEDS,
        "cannot connect to pod");
  }

  @Test
  void takingCertificatesOfANewCaBeforeAllNodesTrustIt() {
    caught(
        (facts, right) ->
            right.step() instanceof Step.ApplyCertificates(boolean renewed) && !renewed
                ? Optional.of(new Step.ApplyCertificates(true))
                : Optional.empty(),
        -SEEDS,
        "cannot connect to pod");
  }

  @Test
  void forgettingUsersInsteadOfDeletingThem() {
    caught(
        (facts, right) ->
            right.step() instanceof Step.DeleteUser
                ? facts
                    .auth()
                    .declared()
                    .map(d -> new Managed(d.roles().keySet(), d.users().keySet()))
                    .map(declared -> new Step.RecordAuth(Optional.of(declared)))
                : Optional.empty(),
        Scenario.WITH_USERS - SEEDS,
        "is no longer declared, and is still there");
  }

  @Test
  void joiningAllAtOnce() {
    caught(
        (facts, right) ->
            right.step() instanceof Step.Wait(var reason, _)
                    && (reason.equals("Joining") || reason.equals("CatchingUp"))
                ? facts.pods().stream()
                    .filter(p -> p.ordinal() < facts.wanted().replicas())
                    .flatMap(
                        p ->
                            p
                                .node()
                                .filter(n -> n.state() == NodeStatus.State.WAITING)
                                .map(
                                    n ->
                                        (Step)
                                            new Step.Join(p.ordinal(), n.incarnation(), List.of()))
                                .stream())
                    .findFirst()
                : Optional.empty(),
        "two changes at once");
  }

  @Test
  void deletingClaimsByTheSpecAlone() {
    caught(
        (facts, right) ->
            facts.claims().stream()
                .filter(c -> !c.deleting() && c.ordinal() >= facts.wanted().replicas())
                .findFirst()
                .map(c -> new Step.DeleteClaim(new ClaimId(c.ordinal(), c.uid()), "why")),
        "deletes the claim of a member");
  }

  @Test
  void removingTheHighestWithoutLookingAtTheOthers() {
    caught(
        (facts, right) ->
            leader(facts)
                .filter(l -> l.members().stream().noneMatch(Member::learner))
                .flatMap(
                    l ->
                        l.members().stream()
                            .filter(m -> m.ordinal() >= facts.wanted().replicas())
                            .findFirst()
                            .map(m -> new Step.Remove(l.cluster(), m.id(), m.ordinal(), "down"))),
        "leaves no quorum");
  }

  @Test
  void movingAMemberBeforeItsSuccessorIsThere() {
    caughtInMoves(
        (facts, right) ->
            leader(facts)
                .filter(
                    _ ->
                        right.step() instanceof Step.Wait(var why, _) && why.equals("SparePending"))
                .filter(
                    l -> l.members().size() >= 3 && l.members().stream().allMatch(Member::active))
                .flatMap(
                    l ->
                        l.members().stream()
                            .filter(m -> m.id() != l.member())
                            .findFirst()
                            .map(m -> new Step.Remove(l.cluster(), m.id(), m.ordinal(), "moves"))),
        "and leaves fewer healthy voters");
  }

  private static void caughtWithPlacement(UnaryOperator<Placement> mistake, String finding) {
    caughtIn(
        seed ->
            Scenario.withMoves(
                seed,
                (facts, now) ->
                    Decide.decide(
                        changed(
                            facts,
                            facts.recorded(),
                            facts.pods(),
                            mistake.apply(facts.placement())),
                        now)),
        0,
        finding);
  }

  private static Facts changed(
      Facts facts, Recorded recorded, List<Pod> pods, Placement placement) {
    return new Facts(
        facts.wanted(),
        recorded,
        facts.statefulSet(),
        pods,
        facts.claims(),
        facts.refusals(),
        facts.unwritten(),
        facts.upgrade(),
        facts.since(),
        facts.started(),
        facts.unavailableSince(),
        facts.tls(),
        facts.auth(),
        facts.freshId(),
        facts.tasks(),
        placement);
  }

  @Test
  void takingMaintenanceForAFailure() {
    caughtWithPlacement(
        p ->
            new Placement(
                p.nodes(),
                p.zones(),
                p.closedNodes(),
                p.exclusive(),
                Maps.transformValues(p.outages(), o -> new Placement.Outage(o.since(), false))),
        "its data");
  }

  @Test
  void lettingTheSpareJoinBesideAMember() {
    caughtWithPlacement(
        p -> new Placement(p.zones(), p.zones(), Set.of(), false, p.outages()),
        "machine that has a member");
  }

  @Test
  void takingEveryDifferenceFromTheSpecForAnEdit() {
    caughtIn(
        seed ->
            Scenario.withMoves(
                seed,
                (facts, now) -> {
                  var r = facts.recorded();
                  var edited =
                      new Recorded(
                          r.founding(),
                          r.recovery(),
                          r.operation(),
                          r.auth(),
                          r.position(),
                          r.skipped(),
                          r.volumes()
                              .map(
                                  v ->
                                      new VolumeSpec(
                                          v.bytes(),
                                          v.storageClass(),
                                          Sets.union(
                                              v.unfinished(), Set.of(VolumeSpec.Edit.CLASS)))));
                  return Decide.decide(
                      changed(facts, edited, facts.pods(), facts.placement()), now);
                }),
        0,
        "its data");
  }

  @Test
  void takingSilenceForALostQuorum() {
    caughtIn(
        seed ->
            Scenario.withMoves(
                seed,
                (facts, now) -> {
                  var pods = facts.pods().stream().filter(pod -> pod.node().isPresent()).toList();
                  var right = Decide.decide(facts, now);
                  var said =
                      Decide.decide(changed(facts, facts.recorded(), pods, facts.placement()), now);
                  return new Decision(
                      right.step(),
                      right.budget(),
                      right.operation(),
                      said.conditions(),
                      right.summary());
                }),
        0,
        "while a quorum serves");
  }

  @Test
  void forcingAPodAwayBeforeItsMemberIsRemoved() {
    caughtInMoves(
        (facts, right) ->
            right.step() instanceof Step.Remove(_, _, int ordinal, var why)
                    && why.contains("unreachable")
                ? facts.pod(ordinal).map(pod -> new Step.ForceDeletePod(ordinal, pod.uid()))
                : Optional.empty(),
        "deletes the pod of a member by force");
  }

  private static Optional<NodeStatus> leader(Facts facts) {
    return facts.pods().stream()
        .flatMap(p -> p.node().stream())
        .filter(n -> n.leads() && n.settled())
        .findFirst();
  }
}
