package dev.kelvin.group;

import dev.kelvin.lease.ExpiryLog;
import dev.kelvin.lease.LeaseHolders;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.peer.MemberReports;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.task.PeriodicTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * What a member does about its clients besides answering them: it follows the holders of leases.
 * This can wait for the disk, so it has threads of its own.
 */
@NullMarked
public final class ClientUpkeep implements AutoCloseable {
  private final MemberReports reports;
  private final LeaseHolders holders;
  private final ExpiryLog expiries;
  private final ScheduledThreadPoolExecutor threads =
      new ScheduledThreadPoolExecutor(
          2,
          Thread.ofPlatform().name("kelvin-clients-", 0).daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  ClientUpkeep(
      long self,
      Supplier<RaftStatus> status,
      Reader reader,
      Supplier<ClusterState> cluster,
      Consumer<PeerMessage> transport,
      LongSupplier clockMillis) {
    reports = new MemberReports(self, transport, cluster, clockMillis);
    long maxSightings = MemoryPlan.PROCESS.heapBytes() / 32 / LeaseHolders.SIGHTING_BYTES;
    holders = new LeaseHolders(self, status, reader, cluster, reports, maxSightings);
    expiries = new ExpiryLog(holders, clockMillis);
  }

  void receive(PeerMessage.Report report) {
    long arrivedMillis = reports.nowMillis();
    threads.execute(() -> holders.hear(report.from(), reports.receive(report), arrivedMillis));
  }

  void start() {
    var _ =
        PeriodicTask.start(
            threads, MemberReports.PERIOD_MILLIS, "The sign of life", reports::announce);
    var _ =
        PeriodicTask.start(
            threads, LeaseHolders.PERIOD_MILLIS, "The survey of leases", holders::step);
  }

  public LeaseHolders holders() {
    return holders;
  }

  public ExpiryLog expiries() {
    return expiries;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
