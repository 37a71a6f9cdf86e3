package dev.kelvin.group;

import dev.kelvin.peer.MemberReports;
import dev.kelvin.proto.report.ConnectionCounts;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.task.RepeatedWarning;
import dev.kelvin.transport.ClientConnections;
import dev.kelvin.transport.Spreading;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/** Lets {@link Spreading} move connections while the cluster is whole and at rest. */
@NullMarked
final class ConnectionSpreader {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** Longer than a member is up before a rolling update stops the next one. */
  private static final long REST_MILLIS = 30_000;

  private final long self;
  private final Supplier<RaftStatus> status;
  private final Supplier<ClusterState> cluster;
  private final MemberReports reports;
  private final Spreading spreading = new Spreading(new Random());
  private final RepeatedWarning notice = new RepeatedWarning();
  private final LongAdder moves;

  ConnectionSpreader(
      long self,
      Supplier<RaftStatus> status,
      Supplier<ClusterState> cluster,
      MemberReports reports,
      LongAdder moves) {
    this.self = self;
    this.status = status;
    this.cluster = cluster;
    this.reports = reports;
    this.moves = moves;
  }

  void step() {
    var voters =
        cluster.get().members().stream()
            .filter(member -> !member.learner())
            .map(Member::id)
            .toList();
    var present = voters.stream().flatMap(id -> reports.presence(id).stream()).toList();
    long sinceMillis =
        present.stream().mapToLong(MemberReports.Presence::sinceMillis).max().orElse(0);
    if (!voters.contains(self)
        || present.size() < voters.size()
        || present.stream().anyMatch(member -> member.connections().getDraining())
        || status.get().leader() == 0
        || reports.nowMillis() - sinceMillis < REST_MILLIS) {
      return;
    }
    var connections = ClientConnections.PROCESS;
    var counts = present.stream().map(MemberReports.Presence::connections).toList();
    var own = counts.get(voters.indexOf(self));
    int moved = spreading.step(own, counts, connections::ofGrpc, sinceMillis, reports.nowMillis());
    moves.add(moved);
    if (moved > 0 && notice.due()) {
      LOG.infof(
          "asking some clients to connect again, to spread them: this member has %d of %d connections, and %d of %d with watches",
          own.getAll(),
          counts.stream().mapToInt(ConnectionCounts::getAll).sum(),
          own.getStreaming(),
          counts.stream().mapToInt(ConnectionCounts::getStreaming).sum());
    }
  }
}
