package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Operation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The order of all decisions. The first concern that has a step, or that has to wait, ends the
 * round. So each phase can rely on what the earlier ones have reached.
 */
@NullMarked
enum Phase {
  /** It is known which cluster this is, and its revisions are not used twice. */
  IDENTITY(new Adoption(), new RestoredVolumes()),

  /** The pods can run, or are stopped on purpose. Nothing here needs a leader. */
  PODS(
      new Certification(),
      new OldRelease(),
      new Children(),
      Authentication.SECRETS,
      new Hibernation(),
      new BrokenPods(),
      Claims.DISPLACING),

  /** There is a leader whose list of members is settled. A corrected volume can lead to one. */
  QUORUM(
      new QuorumRecovery(),
      Damage.WITHOUT_QUORUM,
      new UnusedSnapshot(),
      new Volumes(),
      Claims.NEVER_BOUND,
      new FoundingOnce(),
      new Leadership()),

  /** The cluster has its role, its users and its tasks. These never wait. */
  SERVICE(new Switching(), new Authentication(), new Migrating(), new BackingUp(), new LeftJobs()),

  /** Lost members are replaced, and every pod below the goal is a voter. */
  MEMBERS(new Claims(), Replacing.LOST, new Membership()),

  /** Members that work are taken away, each kind of change after the one before. */
  DISRUPTIONS(
      Migrating.CUTTING_OVER,
      new Shrinking(),
      Replacing.PLANNED,
      during(Operation.Kind.ROLLOUT, new Rollout()),
      during(Operation.Kind.HIBERNATE, Hibernation.BEGINS)),

  /** All that {@code Ready} promises is true. These only wait. */
  READINESS(
      new Readiness(),
      Volumes.OWNED,
      Certification.MISSING,
      Authentication.MISSING,
      Children.OTHERS,
      Migrating.UNFINISHED,
      Switching.UNFINISHED,
      BackingUp.STARTS,
      Volumes.NOT_AS_SPECIFIED,
      Replacing.NOT_BEGUN);

  @SuppressWarnings("ImmutableEnumChecker") // The list is immutable, and concerns have no state.
  private final List<Concern> concerns;

  Phase(Concern... concerns) {
    this.concerns = List.of(concerns);
  }

  /** The step of each concern that has one, in order. A concern is asked only when it is needed. */
  static Stream<Step> steps(View view) {
    return Stream.of(values())
        .flatMap(phase -> phase.concerns.stream())
        .flatMap(concern -> concern.next(view).stream());
  }

  private static Concern during(Operation.Kind kind, Concern concern) {
    return view -> view.isDuring(kind) ? concern.next(view) : Optional.empty();
  }
}
