package dev.kelvin.group;

import dev.kelvin.lease.ExpiryLog;
import dev.kelvin.lease.LeaseHolders;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.peer.MemberReports;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.task.PeriodicTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiConsumer;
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
      MemberReports reports) {
    this.reports = reports;
    long maxSightings = MemoryPlan.PROCESS.heapBytes() / 32 / LeaseHolders.SIGHTING_BYTES;
    holders = new LeaseHolders(self, status, reader, cluster, reports, maxSightings);
    expiries = new ExpiryLog(holders, reports::nowMillis);
  }

  void receive(PeerMessage.Report message, BiConsumer<Long, DiskSizes> disks) {
    long arrivedMillis = reports.nowMillis();
    threads.execute(
        () -> {
          var report = reports.receive(message);
          holders.hear(message.from(), report, arrivedMillis);
          disks.accept(message.from(), report.getDisk());
        });
  }

  void start(Supplier<DiskSizes> disk) {
    var _ =
        PeriodicTask.start(
            threads,
            MemberReports.PERIOD_MILLIS,
            "The sign of life",
            () -> reports.announce(disk.get()));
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
