package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Operation.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides what to do next for a cluster. This is a pure function, which is called again from
 * scratch after every step. It asks the concerns in the order below. The first one that has a step,
 * or that has to wait, determines the decision. A step that was refused is skipped until it is time
 * to try it again, if the other concerns can continue without it.
 *
 * <ol>
 *   <li>{@link Adoption}: adopts a cluster that was founded earlier.
 *   <li>{@link RestoredVolumes}: has revisions skipped if the volumes went back in time.
 *   <li>{@link Certification}: makes and renews the certificates if the spec asks for TLS.
 *   <li>{@link OldRelease}: waits while a member is too old for a rolling update.
 *   <li>{@link Children}: creates the StatefulSet, with a pod for every member.
 *   <li>{@link Authentication#SECRETS}: writes the Secrets for applications.
 *   <li>{@link Hibernation}: stops the remaining pods of a hibernating cluster, or wakes it.
 *   <li>{@link BrokenPods}: replaces pods with an older template that do not work.
 *   <li>{@link QuorumRecovery}: recovers from a lost quorum if the spec asks for it.
 *   <li>{@link Repair#IMPOSSIBLE}: waits while too many members are damaged.
 *   <li>{@link UnusedSnapshot}: waits while old volumes are in the way of a restore.
 *   <li>{@link Volumes}: expands the volumes, and renews the claim template.
 *   <li>{@link UnusedClaims#NEVER_BOUND}: deletes claims of an earlier template that got no volume.
 *   <li>{@link FoundingOnce}: records the founding, marks it and carries it out.
 *   <li>{@link Leadership}: waits while there is no leader.
 *   <li>{@link Switching}: demotes the cluster, and starts the tasks of a standby.
 *   <li>{@link Authentication}: makes users as the spec declares them, and has clients log in.
 *   <li>{@link Migrating}: starts and deletes the tasks of a migration from etcd.
 *   <li>{@link BackingUp}: starts and deletes the writer of backups.
 *   <li>{@link LastBackup#LEFT}: deletes the Job of a hibernation that does not take place now.
 *   <li>{@link Moves#TRIAL_ENDS}: deletes the Job that has tried out a new volume.
 *   <li>{@link Evacuation}: gives up a member whose Kubernetes node stays unreachable.
 *   <li>{@link UnusedClaims}: deletes the claims that a move leaves without a member.
 *   <li>{@link Repair}: removes a damaged member, and has its data set aside.
 *   <li>{@link Membership}: makes every pod below the goal a voter.
 *   <li>{@link Migrating#CUTTING_OVER}: waits while a cutover runs.
 *   <li>{@link Shrinking}: removes the members above the goal.
 *   <li>{@link LeftClaims}: deletes the volume claims of removed members if the spec asks for it.
 *   <li>{@link Rollout}: replaces pods with an older template one at a time, the leader's pod last.
 *   <li>{@link Moves}: removes the members that need new volumes, one at a time.
 *   <li>{@link Hibernation#BEGINS}: has the last backup taken, and stops the first pod.
 *   <li>{@link Readiness}: waits until every pod is ready.
 *   <li>{@link Volumes#OWNED}: waits until the owners of the volume claims match the spec.
 *   <li>{@link Certification#MISSING}: waits for the certificates if there are none.
 *   <li>{@link Authentication#MISSING}: waits for passwords.
 *   <li>{@link Children#OTHERS}: waits until all other child objects are written.
 *   <li>{@link Migrating#UNFINISHED}: waits for the cutover.
 *   <li>{@link Switching#UNFINISHED}: waits until the cluster has the role in the spec.
 *   <li>{@link BackingUp#STARTS}: waits until the writer works or fails.
 *   <li>{@link Volumes#NOT_AS_SPECIFIED}: reports volumes that differ from the spec.
 * </ol>
 *
 * {@link Rollout} and {@link Moves} have steps only while theirs is the operation in progress.
 * There is at most one ({@link Operations}). {@link Draining} comes before each removal.
 */
public final class Decide {
  private static final List<Concern> ORDER =
      List.of(
          new Adoption(),
          new RestoredVolumes(),
          new Certification(),
          new OldRelease(),
          new Children(),
          Authentication.SECRETS,
          new Hibernation(),
          new BrokenPods(),
          new QuorumRecovery(),
          Repair.IMPOSSIBLE,
          new UnusedSnapshot(),
          new Volumes(),
          UnusedClaims.NEVER_BOUND,
          new FoundingOnce(),
          new Leadership(),
          new Switching(),
          new Authentication(),
          new Migrating(),
          new BackingUp(),
          LastBackup.LEFT,
          Moves.TRIAL_ENDS,
          new Evacuation(),
          new UnusedClaims(),
          new Repair(),
          new Membership(),
          Migrating.CUTTING_OVER,
          new Shrinking(),
          new LeftClaims(),
          whileInFlight(Kind.ROLLOUT, new Rollout()),
          whileInFlight(Kind.MOVE, new Moves()),
          whileInFlight(Kind.HIBERNATE, Hibernation.BEGINS),
          new Readiness(),
          Volumes.OWNED,
          Certification.MISSING,
          Authentication.MISSING,
          Children.OTHERS,
          Migrating.UNFINISHED,
          Switching.UNFINISHED,
          BackingUp.STARTS,
          Volumes.NOT_AS_SPECIFIED);

  /**
   * The reason to wait of a cluster that matches its spec, except for an upgrade that has to wait.
   */
  static final String UPGRADE_WAITS = "UpgradeWaits";

  private static final Step AS_SPECIFIED =
      new Step.Wait("AsSpecified", "everything is as the spec says");
  private static final Step PAUSED =
      new Step.Wait("Paused", "paused by the spec; nothing is changed");

  private Decide() {}

  /**
   * Decides on the next step, and on what the status reports.
   *
   * @param now time of the same clock as the times in the facts
   */
  public static Decision decide(Facts facts, Instant now) {
    var view = new View(facts, now);
    boolean paused = facts.wanted().paused();
    view.operation(paused ? facts.recorded().operation() : Operations.inFlight(view));
    var next = next(view);
    var step = paused ? PAUSED : next;
    boolean done =
        next == AS_SPECIFIED || isWait(next, UPGRADE_WAITS) || isWait(next, Hibernation.ASLEEP);
    return new Decision(
        step,
        Children.budget(view),
        view.operation(),
        Conditions.of(view, step, done),
        Summary.of(view));
  }

  private static Step next(View view) {
    return ORDER.stream()
        .flatMap(c -> c.next(view).stream())
        .map(s -> Draining.before(view, s))
        .filter(s -> !view.waitsAsRefused(s))
        .findFirst()
        .orElseGet(() -> done(view));
  }

  private static Step done(View view) {
    var upgrade = view.facts().upgrade();
    return upgrade.isEmpty() ? AS_SPECIFIED : new Step.Wait(UPGRADE_WAITS, upgrade);
  }

  private static boolean isWait(Step step, String reason) {
    return step instanceof Step.Wait(var why, _) && why.equals(reason);
  }

  private static Concern whileInFlight(Kind kind, Concern concern) {
    return view ->
        view.operation().filter(o -> o.kind() == kind).isPresent()
            ? concern.next(view)
            : Optional.empty();
  }
}
