package dev.kelvin.sim;

import dev.kelvin.checker.Operation.NotDone;
import dev.kelvin.checker.Operation.Result;
import dev.kelvin.checker.Operation.Unknown;
import dev.kelvin.checker.Request;
import dev.kelvin.checker.client.Messages;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Cursors;
import dev.kelvin.store.Reader;
import dev.kelvin.store.apply.ReadOnlyTxn;
import dev.kelvin.store.model.Outcome;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A process's front endpoint: puts clients' requests to the replica, and knows who waits. */
final class SimServer {
  private final Replica replica;
  private final Reader reader;
  private final Executor executor;
  private final Set<Consumer<Result>> waiting = new LinkedHashSet<>();

  SimServer(Replica replica, Reader reader, Executor executor) {
    this.replica = replica;
    this.reader = reader;
    this.executor = executor;
  }

  /** The process died: whoever waits only sees the connection break. */
  void die() {
    waiting.forEach(answer -> answer.accept(new Unknown("connection lost")));
    waiting.clear();
  }

  void ask(Request request, Consumer<Result> answer) {
    waiting.add(answer);
    if (request instanceof Request.Range range) {
      if (range.serializable()) {
        read(range, answer);
      } else {
        replica.barrier(executor, barrier(() -> read(range, answer), answer));
      }
    } else if (request instanceof Request.Txn txn && ReadOnlyTxn.isRead(Messages.txn(txn))) {
      Runnable read = () -> finish(answer, Etcd.result(Cursors.txn(reader, Messages.txn(txn))));
      replica.barrier(executor, barrier(read, answer));
    } else {
      replica.propose(Etcd.kind(request), Etcd.payload(request), executor, completion(answer));
    }
  }

  private void read(Request.Range range, Consumer<Result> answer) {
    finish(answer, Etcd.result(Cursors.range(reader, Messages.range(range))));
  }

  private void finish(Consumer<Result> answer, Result result) {
    if (waiting.remove(answer)) {
      answer.accept(result);
    }
  }

  private Replica.Barrier barrier(Runnable read, Consumer<Result> answer) {
    return new Replica.Barrier() {
      @Override
      public void reached() {
        read.run();
      }

      @Override
      public void failed(Replica.Failure failure) {
        finish(answer, new NotDone(failure.name()));
      }
    };
  }

  private Replica.Completion completion(Consumer<Result> answer) {
    return new Replica.Completion() {
      @Override
      public void done(Outcome outcome) {
        finish(answer, Etcd.result(outcome));
      }

      @Override
      public void failed(Replica.Failure failure) {
        finish(
            answer,
            failure == Replica.Failure.TIMEOUT
                ? new Unknown(failure.name())
                : new NotDone(failure.name()));
      }
    };
  }
}
