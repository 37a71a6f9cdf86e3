package dev.kelvin.sim;

import dev.kelvin.amnesia.Standing;
import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.auth.Principal;
import dev.kelvin.checker.Operation.Result;
import dev.kelvin.checker.Request;
import dev.kelvin.checker.Violation;
import dev.kelvin.log.DurableLog;
import dev.kelvin.log.FatalLogException;
import dev.kelvin.memory.Plans;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.raft.RaftConfig;
import dev.kelvin.raft.SnapshotMeta;
import dev.kelvin.replica.RaftReplica;
import dev.kelvin.replica.Replica;
import dev.kelvin.replica.ReplicaConfig;
import dev.kelvin.replica.ReplicaEvents;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.UnknownFormatException;
import dev.kelvin.watch.Watches;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One life of a node's process: the real log, store, core and replica, opened from a volume and
 * driven by the scheduler until the process dies.
 */
final class Life implements ReplicaEvents {
  /** A tick by a good clock. */
  private static final long TICK = 10 * Scheduler.MILLISECOND;

  private static final int REQUEST_TIMEOUT_TICKS = 120;
  private static final long START_MILLIS = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

  private final World world;
  private final SimNode machine;
  private final long member;
  private final RandomGenerator timing;
  private final WitnessFile witnessFile;
  private boolean abstains;
  final DurableLog log;
  final Store store;
  final RaftReplica replica;
  private final Replica sabotaged;
  private final SimServer front;
  private final Transport transport;

  /** Null where nobody holds leases. */
  private final SimLessor lessor;

  /** Null where nobody watches. */
  private final Watches watches;

  /** The raft loop comes first. */
  private final List<Loop> loops;

  /** Ticks since the last step of the raft loop. */
  private int sleptTicks;

  /**
   * @param random for the node's own use
   * @param timing how long its work takes
   */
  Life(
      World world, SimNode machine, Volume volume, RandomGenerator random, RandomGenerator timing) {
    this.world = world;
    this.machine = machine;
    this.member = machine.member();
    this.timing = timing;
    witnessFile = volume.openWitnessFile();
    log = volume.openLog(() -> witnessFile.acceptsLostEnd(random.nextLong()));
    store = volume.openStore(machine.codec());
    var own = world.sabotage().stateMachine(store, volume.memory());
    transport = world.sabotage().transport(member, new SimTransport(world, machine, this));
    try {
      replica = replica(own, volume, random);
    } catch (RuntimeException e) {
      world.stores().crash(store);
      throw e;
    }
    sabotaged = new CheckedReads(world.sabotage().replica(replica), store, world.invariants());
    store.files().inlineValues(true);
    front = new SimServer(sabotaged, store, this::answer);
    lessor =
        world.leasing() == null
            ? null
            : new SimLessor(world, machine, this, sabotaged, store, transport);
    if (lessor != null) {
      replica.listenForLeases(lessor::receive);
    }
    watches = world.watching() == null ? null : new Watches(store, Watching.LIMITS);
    loops = new ArrayList<>();
    loops.add(loop(this::raftStep, 50, 0));
    loops.add(loop(replica::logStep, 400, 1));
    loops.add(loop(replica::applyStep, 150, 0));
    loops.add(loop(replica::backgroundStep, 2000, 1));
    if (watches != null) {
      store.listen(watches);
      loops.add(loop(watches::dispatch, 200, 0));
      loops.add(loop(watches::catchUp, 1000, 1));
    }
  }

  private RaftReplica replica(StateMachine own, Volume volume, RandomGenerator random) {
    return new RaftReplica(
        new ReplicaConfig(
            member,
            random.nextLong(),
            256,
            Plans.pool(1 << 20),
            256,
            REQUEST_TIMEOUT_TICKS,
            world.maxLogBytes(),
            world.keptEntries()),
        new RaftConfig(member, 100, 10, 1024, 8, 8 << 10, 1 << 20, 1 << 20),
        log,
        witnessFile,
        new Witness(own, world.invariants(), machine.name(), volume),
        transport,
        machine.codec(),
        this,
        () -> START_MILLIS + world.scheduler().now() / Scheduler.MILLISECOND,
        random);
  }

  private boolean raftStep() {
    sleptTicks = 0;
    return replica.raftStep();
  }

  /** As in a real node, a tick wakes the raft loop only if that loop awaits it. */
  private void tick() {
    replica.tick();
    boolean awaited = ++sleptTicks >= replica.awaitedTicks() || replica.holdsProposals();
    replica.endHold();
    loops.subList(awaited ? 0 : 1, loops.size()).forEach(Loop::wake);
  }

  private Loop loop(BooleanSupplier step, long mean, int onDisk) {
    return new Loop(
        world.scheduler(),
        () -> lives() && !machine.paused() && !(onDisk > 0 && machine.diskHangs()),
        () -> Seeds.around(timing, mean + onDisk * machine.slowDisk()),
        () -> guard(step),
        this::wake);
  }

  void begin() {
    tickLater();
    wake();
    if (lessor != null) {
      lessor.begin();
    }
  }

  SimLessor lessor() {
    return lessor;
  }

  Watches watches() {
    return watches;
  }

  /** The process dies; the store forgets what it had not flushed. */
  void end() {
    front.die();
    if (watches != null) {
      watches.close();
    }
    log.close();
    world.stores().crash(store);
  }

  boolean lives() {
    return machine.life() == this;
  }

  void wake() {
    loops.forEach(Loop::wake);
  }

  private void tickLater() {
    world
        .scheduler()
        .after(
            (long) (TICK / machine.clockRate()),
            () -> {
              if (!lives()) {
                return;
              }
              if (lessor != null) {
                lessor.tick();
              }
              if (!machine.paused()) {
                tick();
              }
              tickLater();
            });
  }

  /** Runs a piece of the node's own code; what it throws is the end of this life, or of the run. */
  boolean guard(BooleanSupplier step) {
    try {
      return step.getAsBoolean();
    } catch (Violation e) {
      throw e;
    } catch (FatalLogException | UncheckedIOException e) {
      machine.powerFailed(e);
      return false;
    } catch (UnknownFormatException e) {
      machine.stopForGood(e);
      return false;
    } catch (RuntimeException | AssertionError e) {
      throw machine.broken(e);
    }
  }

  /** Answers leave the process from here, one event later, like everything else. */
  private void answer(Runnable task) {
    world
        .scheduler()
        .after(
            1,
            () -> {
              if (lives()) {
                task.run();
              }
            });
  }

  void ask(Request request, Consumer<Result> answer) {
    front.ask(request, answer);
    wake();
  }

  void propose(CommandKind kind, Principal client, byte[] payload, Replica.Completion completion) {
    sabotaged.propose(kind, client, payload, this::answer, completion);
    wake();
  }

  private void say(String what) {
    world.trace().line(machine.name(), what);
  }

  @Override
  public void leader(long term, long leader) {
    say("term " + term + ": " + (leader == 0 ? "nobody leads" : leader + " leads"));
    if (leader != 0) {
      world.invariants().leads(term, leader, machine.name());
      if (leader == member) {
        world.elected(machine);
      }
    }
  }

  @Override
  public void standing(Standing standing) {
    say("stands: " + standing.text(Long::toString));
    if (!standing.equals(Standing.ORDINARY) && !world.invariants().allowsForks()) {
      throw new Violation("abstention", machine.name() + " abstains, but no disk has gone back");
    }
    if (standing.abstention().isPresent()) {
      world.oracle().ifPresent(oracle -> oracle.abstains(machine));
    } else if (abstains) {
      world.tally().count(SimEvent.READMISSIONS);
      world.oracle().ifPresent(oracle -> oracle.readmitted(machine));
    }
    abstains = standing.abstention().isPresent();
  }

  @Override
  public void skipsRevisions() {
    say("skips revisions");
    world.tally().count(SimEvent.SKIPS);
    world.oracle().ifPresent(LossOracle::skipsRevisions);
  }

  @Override
  public void otherHistory(long winner, long sharedRevision) {
    answer(machine::setHistoryAside);
  }

  @Override
  public void cluster(ClusterState cluster) {
    say("members " + cluster.membership());
    world.membersChanged();
    if (cluster.removed().contains(member)) {
      world.removed(machine);
    }
  }

  @Override
  public void snapshotSent(long to, SnapshotMeta snapshot, boolean success) {
    say("snapshot " + snapshot.index() + (success ? " sent to " : " did not get to ") + to);
    world.tally().count(success ? SimEvent.SNAPSHOTS_SENT : SimEvent.SNAPSHOTS_LOST);
  }

  @Override
  public void snapshotInstalled(SnapshotMeta snapshot) {
    say("installed snapshot " + snapshot.index());
    world.tally().count(SimEvent.SNAPSHOTS_INSTALLED);
  }

  @Override
  public void snapshotNotInstalled(SnapshotMeta snapshot, Throwable cause) {
    throw new Violation("assertion", machine.name() + " cannot install " + snapshot + ": " + cause);
  }

  @Override
  public void logTruncated(long firstIndex, long bytes) {
    say("log begins at " + firstIndex);
    world.tally().count(SimEvent.LOG_CUTS);
  }

  @Override
  public void writesHang(boolean hang) {
    say(hang ? "finds that its disk hangs" : "can write again");
    if (hang) {
      world.tally().count(SimEvent.HANGS_NOTICED);
    }
  }

  @Override
  public void waitsForSpace(String what, String why) {
    say(what + " waits for space: " + why);
  }

  @Override
  public void hasSpaceAgain(String what) {
    say(what + " has space again");
  }

  @Override
  public void fatal(Throwable cause) {
    throw new Violation("assertion", machine.name() + " cannot go on: " + cause);
  }

  void receiveSnapshot(InstallSnapshot message, String path) {
    replica.receiveSnapshot(message, path);
    wake();
  }
}
