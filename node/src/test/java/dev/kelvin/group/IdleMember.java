package dev.kelvin.group;

import dev.kelvin.lease.Lessor;
import dev.kelvin.peer.MemberReports;
import dev.kelvin.replica.ReplicaMeter;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.StoreMeter;

/** A member that has done nothing yet, for tests of the servers. */
public final class IdleMember {
  private IdleMember() {}

  public static MemberMetrics metrics(Reader reader) {
    return new MemberMetrics(
        new MeteredDisk(null),
        new MeteredStateMachine(null, new StoreMeter()),
        new ReplicaMeter(() -> 0),
        new StoreMeter(),
        new Lessor(null, null, Runnable::run, () -> 0, 0),
        new ClientUpkeep(
            1,
            null,
            reader,
            () -> ClusterState.EMPTY,
            new MemberReports(1, _ -> {}, () -> ClusterState.EMPTY, () -> 0)),
        () -> 0,
        () -> 0);
  }
}
