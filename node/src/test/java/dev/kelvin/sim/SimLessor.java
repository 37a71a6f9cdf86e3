package dev.kelvin.sim;

import dev.kelvin.lease.LeaseForwarder;
import dev.kelvin.lease.LeaseLink;
import dev.kelvin.lease.LeaseQuery;
import dev.kelvin.lease.LeaseTimes;
import dev.kelvin.lease.Lessor;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.Transport;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.LeaseChange;
import dev.kelvin.store.model.LeaseListener;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The lessor and the forwarder of one life of a process, and the thread that they run on. */
final class SimLessor implements LeaseListener {
  private static final long PERIOD = 50 * Scheduler.MILLISECOND;
  private static final long WORK = 30;
  private static final long ELECTION_MILLIS = 1000;

  private final World world;
  private final SimNode machine;
  private final Life life;
  private final Lessor lessor;
  private final LeaseLink link;
  private final LeaseForwarder forwarder;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean running;

  /** Milliseconds by the machine's clock, which goes on while the process is paused. */
  private long clock;

  SimLessor(
      World world, SimNode machine, Life life, Replica replica, Store store, Transport transport) {
    this.world = world;
    this.machine = machine;
    this.life = life;
    lessor = new Lessor(replica, store, this::execute, () -> clock, ELECTION_MILLIS);
    link =
        new LeaseLink(
            machine.member(),
            world.scheduler().now(),
            transport,
            this::answer,
            this::call,
            () -> clock);
    forwarder =
        new LeaseForwarder(
            machine.member(),
            replica,
            lessor,
            link,
            this::execute,
            () -> clock,
            7 * ELECTION_MILLIS);
    store.listen(this);
  }

  void begin() {
    world
        .scheduler()
        .after(
            PERIOD,
            () -> {
              if (life.lives()) {
                execute(forwarder::step);
                begin();
              }
            });
  }

  /** 10 ms passed by the machine's clock. */
  void tick() {
    clock += 10;
  }

  void ask(LeaseQuery ask, boolean urgent, LeaseTimes.Answer answer) {
    forwarder.ask(ask, urgent, Runnable::run, answer);
  }

  void receive(PeerMessage.OfLeases message) {
    execute(() -> link.receive(message));
  }

  private void answer(List<LeaseQuery> asked, Lessor.Answer answer) {
    world.leasing().called(asked.size());
    lessor.ask(asked, answer);
  }

  /** One call to the leader, which ends at its deadline as that of a real node does. */
  private void call(long leaderId, List<LeaseQuery> asked, Lessor.Answer answer) {
    var open = new AtomicBoolean(true);
    Consumer<Runnable> end =
        result -> {
          if (open.getAndSet(false)) {
            execute(result);
          }
        };
    world
        .scheduler()
        .after(2 * ELECTION_MILLIS * Scheduler.MILLISECOND, () -> end.accept(answer::unknown));
    var leader = world.machineOf(leaderId);
    if (leader == null) {
      end.accept(answer::unknown);
      return;
    }
    var network = world.network();
    var back =
        new Lessor.Answer() {
          @Override
          public void done(List<LeaseQuery.Times> times) {
            network.send(
                leader.place(), machine.place(), true, () -> end.accept(() -> answer.done(times)));
          }

          @Override
          public void unknown() {
            network.send(leader.place(), machine.place(), true, () -> end.accept(answer::unknown));
          }
        };
    network.send(
        machine.place(),
        leader.place(),
        true,
        () -> {
          if (leader.serving()) {
            var there = leader.life().lessor();
            there.execute(() -> there.lessor.ask(asked, back));
          }
        });
  }

  private void execute(Runnable task) {
    tasks.add(task);
    run();
  }

  private void run() {
    if (running) {
      return;
    }
    running = true;
    world
        .scheduler()
        .after(
            machine.paused() ? PERIOD : WORK,
            () -> {
              running = false;
              if (!life.lives()) {
                return;
              }
              for (int due = machine.paused() ? 0 : tasks.size(); due > 0; due--) {
                var task = tasks.poll();
                life.guard(
                    () -> {
                      task.run();
                      return true;
                    });
              }
              life.wake();
              if (!tasks.isEmpty()) {
                run();
              }
            });
  }

  @Override
  public void changed(List<LeaseChange> changes) {
    for (var change : changes) {
      if (change instanceof LeaseChange.Gone(long lease)) {
        world.leasing().gone(lease, machine.name());
      }
    }
    lessor.changed(changes);
  }

  @Override
  public void replaced() {
    lessor.replaced();
  }
}
