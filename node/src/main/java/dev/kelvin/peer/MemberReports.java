package dev.kelvin.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.proto.report.MemberReport;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Exchanges reports about clients and disks with the other members. Any report can get lost or be
 * late. Thread-safe.
 */
@NullMarked
public final class MemberReports {
  /** A member reports at least so often. */
  public static final long PERIOD_MILLIS = 1000;

  private static final long ABSENT_MILLIS = 3 * PERIOD_MILLIS;

  /**
   * A member that reports.
   *
   * @param sinceMillis since when it has done so without a break
   */
  public record Presence(long process, long sinceMillis, long lastMillis) {}

  private final long self;
  private final long process = ThreadLocalRandom.current().nextLong();
  private final Consumer<PeerMessage> transport;
  private final Supplier<ClusterState> cluster;
  private final LongSupplier clockMillis;
  private final Map<Long, Presence> members = new ConcurrentHashMap<>();

  public MemberReports(
      long self,
      Consumer<PeerMessage> transport,
      Supplier<ClusterState> cluster,
      LongSupplier clockMillis) {
    this.self = self;
    this.transport = transport;
    this.cluster = cluster;
    this.clockMillis = clockMillis;
  }

  /**
   * Tells all members that this one runs, and its sizes. Call this every {@link #PERIOD_MILLIS}.
   */
  public void announce(DiskSizes disk) {
    var ids = cluster.get().members().stream().map(Member::id).toList();
    members.keySet().retainAll(ids);
    var report = MemberReport.newBuilder().setProcess(process).setDisk(disk).build();
    note(self, report);
    send(report);
  }

  /** Sends a report to all other members. */
  public void send(MemberReport report) {
    var bytes = report.toByteString();
    for (var member : cluster.get().members()) {
      if (member.id() != self) {
        transport.accept(new PeerMessage.Report(self, member.id(), bytes));
      }
    }
  }

  /** Returns the report; an empty one if it is damaged. */
  public MemberReport receive(PeerMessage.Report message) {
    try {
      var report = MemberReport.parseFrom(message.report());
      if (report.getProcess() != 0) {
        note(message.from(), report);
      }
      return report;
    } catch (InvalidProtocolBufferException e) {
      return MemberReport.getDefaultInstance();
    }
  }

  private void note(long member, MemberReport report) {
    long now = clockMillis.getAsLong();
    long sinceMillis =
        presence(member)
            .filter(known -> known.process == report.getProcess())
            .map(Presence::sinceMillis)
            .orElse(now);
    members.put(member, new Presence(report.getProcess(), sinceMillis, now));
  }

  /** Empty if the member is down or cut off. */
  public Optional<Presence> presence(long member) {
    return Optional.ofNullable(members.get(member))
        .filter(known -> clockMillis.getAsLong() - known.lastMillis < ABSENT_MILLIS);
  }

  public long nowMillis() {
    return clockMillis.getAsLong();
  }
}
