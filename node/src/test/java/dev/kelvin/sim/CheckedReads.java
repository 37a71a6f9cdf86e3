package dev.kelvin.sim;

import dev.kelvin.checker.Violation;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.model.StateMachine;
import java.util.concurrent.Executor;

/**
 * Checks each read barrier, also those of leases: the node must have applied all that any node had
 * applied when it was requested. Clients would notice only few such faults.
 */
final class CheckedReads extends OtherReads {
  private final StateMachine store;
  private final Invariants invariants;

  CheckedReads(Replica replica, StateMachine store, Invariants invariants) {
    super(replica);
    this.store = store;
    this.invariants = invariants;
  }

  @Override
  public void barrier(Executor executor, Barrier barrier) {
    long needed = invariants.appliedIndex();
    replica.barrier(
        executor,
        new Barrier() {
          @Override
          public void reached() {
            long applied = store.applied().index();
            if (applied < needed && !invariants.allowsForks()) {
              throw new Violation(
                  "read index",
                  "member %d reads at entry %d, but %d was applied before"
                      .formatted(replica.status().member(), applied, needed));
            }
            barrier.reached();
          }

          @Override
          public void failed(Failure failure) {
            barrier.failed(failure);
          }
        });
  }
}
