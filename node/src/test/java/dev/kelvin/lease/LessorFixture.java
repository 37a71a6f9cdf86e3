package dev.kelvin.lease;

import dev.kelvin.auth.Principal;
import dev.kelvin.lease.LeaseQuery.Times;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Membership;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;

/** A lessor beside a real store, with a clock, a log and a leadership that the test moves. */
abstract class LessorFixture {
  static final long ELECTION = 1000;
  static final long LEASE = 7;

  record Proposal(
      CommandKind kind, byte[] payload, Executor executor, Replica.Completion completion) {}

  record Waiting(Executor executor, Replica.Barrier barrier) {}

  final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  final Deque<Proposal> proposals = new ArrayDeque<>();
  final Deque<Waiting> barriers = new ArrayDeque<>();
  long clock = 5_000_000;
  long term = 1;
  boolean leads = true;

  /** Entries that were committed, by kind. */
  final List<CommandKind> committed = new ArrayList<>();

  final Replica replica =
      new Replica() {
        @Override
        public void propose(
            CommandKind kind,
            Principal client,
            byte[] payload,
            Executor executor,
            Completion completion) {
          proposals.add(new Proposal(kind, payload, executor, completion));
        }

        @Override
        public void barrier(Executor executor, Barrier barrier) {
          barriers.add(new Waiting(executor, barrier));
        }

        @Override
        public void transferLeadership(long to) {
          throw new UnsupportedOperationException();
        }

        @Override
        public long incarnation() {
          return 1;
        }

        @Override
        public RaftStatus status() {
          var role = leads ? RaftStatus.Role.LEADER : RaftStatus.Role.FOLLOWER;
          var members = Membership.of(List.of(1L), List.of());
          return new RaftStatus(
              1, role, term, leads ? 1 : 2, 9, 9, 1, 9, members, 0, List.of(), true, true);
        }

        @Override
        public DiskTrouble diskTrouble() {
          return DiskTrouble.NONE;
        }

        @Override
        public long leaderSilenceTicks() {
          return 0;
        }
      };

  final Lessor lessor = new Lessor(replica, store, tasks::add, () -> clock, ELECTION);

  LessorFixture() {
    store.listen(lessor);
  }

  @AfterEach
  void close() {
    store.close();
  }

  void run() {
    while (!tasks.isEmpty()) {
      tasks.poll().run();
    }
  }

  /** A linearizable point for all that wait for one. */
  void confirm() {
    for (var waiting = barriers.poll(); waiting != null; waiting = barriers.poll()) {
      waiting.executor.execute(waiting.barrier::reached);
    }
    run();
  }

  /** Everything that was proposed is committed and applied, in the term of now. */
  void commit() {
    for (var next = proposals.poll(); next != null; next = proposals.poll()) {
      apply(next);
      run();
    }
  }

  void apply(Proposal proposal) {
    long index = store.applied().index() + 1;
    var data = CommandCodec.standard().encode(proposal.kind, 1, 77, index, proposal.payload);
    committed.add(proposal.kind);
    store.apply(
        List.of(new Entry(index, term, EntryKind.COMMAND, data)),
        new StateMachine.Listener() {
          @Override
          public boolean waits(long incarnation, long request) {
            return true;
          }

          @Override
          public void outcome(long request, Outcome outcome) {
            if (proposal.completion != null) {
              proposal.executor.execute(() -> proposal.completion.done(outcome));
            }
          }

          @Override
          public void membership(long at, dev.kelvin.store.model.ClusterState cluster) {}
        });
  }

  void fail(Replica.Failure failure) {
    for (var next = proposals.poll(); next != null; next = proposals.poll()) {
      var completion = next.completion;
      next.executor.execute(() -> completion.failed(failure));
    }
    run();
  }

  void grant(long id, long seconds) {
    apply(new Proposal(CommandKind.LEASE_GRANT, Feed.grant(id, seconds).toByteArray(), null, null));
  }

  /** Time passes as in production: with steps, and a log that carries everything out. */
  void pass(long millis) {
    for (long end = clock + millis; clock < end; ) {
      clock = Math.min(end, clock + 50);
      lessor.step();
      do {
        confirm();
        commit();
      } while (!barriers.isEmpty());
    }
  }

  /** Answers to one call; null while there is none, empty for unknown. */
  static final class Asked implements Lessor.Answer {
    List<Times> times;

    @Override
    public void done(List<Times> answered) {
      times = answered;
    }

    @Override
    public void unknown() {
      times = List.of();
    }
  }

  Asked ask(LeaseQuery... asks) {
    var asked = new Asked();
    lessor.ask(List.of(asks), asked);
    run();
    return asked;
  }

  Times renew(long lease) {
    var asked = ask(new LeaseQuery(lease, true));
    confirm();
    commit();
    return asked.times.getFirst();
  }

  Times look(long lease) {
    var asked = ask(new LeaseQuery(lease, false));
    confirm();
    return asked.times.getFirst();
  }

  void become(long newTerm) {
    term = newTerm;
    leads = true;
    lessor.step();
    confirm();
  }
}
