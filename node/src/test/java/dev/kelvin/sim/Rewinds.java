package dev.kelvin.sim;

import dev.kelvin.sim.Histories.Applied;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Sets disks back while the other {@link Faults} go on. Each episode does so once, mends all else,
 * and waits until the cluster serves again without a command.
 */
final class Rewinds {
  private static final long SECOND = Scheduler.SECOND;

  enum Kind {
    ONE_DISK,
    SOME_DISKS,
    ALL_DISKS,
    OLDER_LOG,
    LOST_SEGMENT,
    LOST_VOTE
  }

  static final List<Kind> DECK =
      Stream.concat(
              Stream.of(Kind.values()), Stream.of(Kind.SOME_DISKS, Kind.SOME_DISKS, Kind.ALL_DISKS))
          .toList();

  private final Simulation simulation;
  private final World world;
  private final Operator operator;
  private final RandomGenerator random;
  private Set<Applied> lost = Set.of();
  private int episodes;
  private Faults faults;

  Rewinds(Simulation simulation, Operator operator) {
    this.simulation = simulation;
    this.operator = operator;
    world = simulation.world();
    random = world.seeds().of("rewinds");
  }

  /** Whether clients can have noticed nothing: no entry is lost, and no revision is skipped. */
  boolean wereHarmless() {
    return lost.isEmpty()
        && world.histories().all().stream().noneMatch(entry -> entry.skipsRevisions);
  }

  void episode(List<Kind> deck) {
    var kind = deck.get(random.nextInt(deck.size()));
    world.trace().line("rewinds", "next: " + kind);
    faults = new Faults(world, operator, "faults " + ++episodes);
    faults.leaveOut(Faults.Kind.EARLIER_RELEASE);
    // Among many faults, witnesses are seldom within reach.
    faults.pauseBetween(List.of(300, 1000, 3000).get(random.nextInt(3)) * Scheduler.MILLISECOND);
    faults.start();
    pass(SECOND);
    var oracle = new LossOracle(world, lost);
    switch (kind) {
      case ONE_DISK -> oneDisk(oracle);
      case SOME_DISKS, ALL_DISKS -> {
        keepMembers();
        int size = world.voters().size();
        restore(
            copy(some(kind == Kind.ALL_DISKS ? size : size - 1 - random.nextInt(size - 2))),
            oracle);
      }
      case OLDER_LOG, LOST_SEGMENT -> shortenLog(kind, oracle);
      case LOST_VOTE -> loseVote(oracle);
    }
    pass(5 * SECOND);
    faults.end();
    simulation.rest();
    world.oracle(null);
    lost = oracle.check(world.leader().volume().tip());
  }

  /** Its copy can be older than changes of the members. */
  private void oneDisk(LossOracle oracle) {
    var node = some(1).getFirst();
    long member = node.member();
    var copies = copy(List.of(node));
    keepMembers();
    if (node.member() == member) {
      if (random.nextBoolean()) {
        // The last writes then have one copy less.
        some(1).getFirst().kill("to be away");
        pass(SECOND);
      }
      restore(copies, oracle);
    }
  }

  /** A member that is gone for good would need a recovery. */
  private void keepMembers() {
    faults.keepMembers();
    await(
        "members that all know",
        () ->
            operator.idle()
                && world.voters().stream()
                    .allMatch(node -> node.knowsDurably(world.clusterIndex())));
  }

  private List<SimNode> some(int count) {
    var voters = new ArrayList<>(world.voters().stream().filter(node -> node != null).toList());
    Collections.shuffle(voters, random);
    return voters.subList(0, count);
  }

  private Map<SimNode, Volume> copy(List<SimNode> nodes) {
    boolean together = random.nextBoolean();
    boolean stopped = random.nextBoolean();
    var copies = new LinkedHashMap<SimNode, Volume>();
    for (var node : nodes) {
      if (stopped) {
        node.kill("to be copied");
      }
      world.trace().line(node.name(), "is copied");
      world.tally().count(node.running() ? SimEvent.COPIED_RUNNING : SimEvent.COPIED_STOPPED);
      copies.put(node, node.volume().copy(node.running() ? node.store() : null));
      if (!together) {
        node.restart();
        pass(2 * SECOND);
      }
    }
    nodes.forEach(SimNode::restart);
    pass(random.nextBoolean() ? 3 * SECOND : SECOND / 5);
    return copies;
  }

  private void restore(Map<SimNode, Volume> copies, LossOracle oracle) {
    copies.forEach(
        (node, copy) -> {
          node.replaceVolume(copy, "goes back to its copy");
          oracle.wentBack(node, copy.lastRun());
          world.tally().count(SimEvent.DISKS_SET_BACK);
        });
    begin(oracle);
  }

  private void shortenLog(Kind kind, LossOracle oracle) {
    keepMembers();
    var node = some(1).getFirst();
    await("a witness record", () -> node.volume().witnessRecord().getSeenCount() > 0);
    var copy = copy(List.of(node)).get(node);
    node.kill("to lose the end of its log");
    if (kind == Kind.OLDER_LOG) {
      node.volume().takeLogOf(copy);
    } else if (!node.volume().loseNewestSegment()) {
      return;
    }
    world.tally().count(SimEvent.LOGS_SHORTENED);
    // Its own files show a lost segment.
    oracle.wentBack(node, _ -> kind == Kind.LOST_SEGMENT);
    begin(oracle);
  }

  private void loseVote(LossOracle oracle) {
    keepMembers();
    await("a leader", () -> world.leader() != null);
    var leader = world.leader();
    var voters = new ArrayList<SimNode>();
    for (var node : world.machines()) {
      node.killAfterVote(() -> voters.add(node));
    }
    leader.pause();
    long end = world.scheduler().now() + 3 * SECOND;
    simulation.until("a vote", () -> !voters.isEmpty() || world.scheduler().now() > end);
    world.machines().forEach(SimNode::calm);
    leader.resume();
    if (!voters.isEmpty()) {
      var node = voters.getFirst();
      world.trace().line(node.name(), "loses its vote");
      node.volume().loseVote();
      world.tally().count(SimEvent.VOTES_LOST);
      // The candidate is a witness if the vote arrives, and counts it only then.
      oracle.wentBack(node, _ -> false);
      begin(oracle);
      node.restart();
    }
  }

  /** Some of the others are away for a while, too. All start in any order. */
  private void begin(LossOracle oracle) {
    oracle.begin();
    world.oracle(oracle);
    world.invariants().allowForks();
    long spread = random.nextBoolean() ? 2 * SECOND : SECOND / 20;
    boolean witnessesAreLate = random.nextInt(3) == 0;
    for (var node : world.machines()) {
      long delay = node.running() && witnessesAreLate ? 5 * SECOND : 0;
      if (delay > 0 || random.nextInt(3) == 0) {
        node.kill("while others go back");
      }
      world.scheduler().after(delay + Seeds.around(random, spread), node::restart);
    }
  }

  /** A node that has lost its power late has nobody else to start it. */
  private void await(String what, BooleanSupplier reached) {
    faults.hold(true);
    simulation.until(
        what,
        () -> {
          world.machines().forEach(SimNode::restart);
          return reached.getAsBoolean();
        });
    faults.hold(false);
  }

  private void pass(long mean) {
    long end = world.scheduler().now() + Math.min(Seeds.around(random, mean), 4 * mean);
    simulation.until("a later moment", () -> world.scheduler().now() > end);
  }
}
