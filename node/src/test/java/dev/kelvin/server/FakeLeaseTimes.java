package dev.kelvin.server;

import static java.util.Comparator.comparingLong;

import dev.kelvin.error.ApiError;
import dev.kelvin.lease.LeaseQuery;
import dev.kelvin.lease.LeaseTimes;
import dev.kelvin.store.model.Lease;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The leases of a {@link FakeStore}. Every lease has its whole time left. */
record FakeLeaseTimes(FakeReplica replica, FakeStore store) implements LeaseTimes {
  @Override
  public void ask(LeaseQuery ask, boolean urgent, Executor executor, Answer answer) {
    replica.lastLeaseQueryUrgent = urgent;
    var lease = store.lease(ask.lease());
    long none = ask.renew() ? 0 : -1;
    executor.execute(
        () -> {
          if (replica.leader == 0) {
            answer.refused(ApiError.NO_LEADER);
          } else if (lease == null) {
            answer.done(new LeaseQuery.Times(none, 0));
          } else {
            answer.done(new LeaseQuery.Times(lease.ttl(), lease.ttl()));
          }
        });
  }

  @Override
  public void inOrder(
      Supplier<List<Lease>> leases, Executor executor, Consumer<List<Lease>> answer) {
    executor.execute(
        () -> answer.accept(leases.get().stream().sorted(comparingLong(Lease::id)).toList()));
  }
}
