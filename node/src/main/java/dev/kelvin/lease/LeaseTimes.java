package dev.kelvin.lease;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.model.Lease;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Answers lease queries on any node, although only the leader knows the answers. Calls return at
 * once. Each callback runs once, on the executor that the caller passed.
 */
public interface LeaseTimes {
  /** Receives the answer to a query. */
  interface Answer {
    void done(LeaseQuery.Times times);

    void refused(ApiError refusal);
  }

  /**
   * Answers on one executor come in the order of their queries. A refusal may come earlier.
   *
   * @param urgent false if the query may wait for others, up to {@link LeaseForwarder#PERIOD}
   */
  void ask(LeaseQuery ask, boolean urgent, Executor executor, Answer answer);

  /**
   * Sorts leases by the time at which they expire, if this node leads. Otherwise sorts them by ID.
   *
   * @param leases called when it is this list's turn, so that a list that waits takes no memory
   */
  void inOrder(Supplier<List<Lease>> leases, Executor executor, Consumer<List<Lease>> answer);
}
