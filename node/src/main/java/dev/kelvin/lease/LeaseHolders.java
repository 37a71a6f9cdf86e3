package dev.kelvin.lease;

import com.google.common.base.Ascii;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.MinMaxPriorityQueue;
import dev.kelvin.peer.MemberReports;
import dev.kelvin.proto.care.LateLease;
import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.history.LeaseExpiry.Reason;
import dev.kelvin.proto.history.LeaseHolder;
import dev.kelvin.proto.report.LeaseSighting;
import dev.kelvin.proto.report.MemberReport;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.LeaseChange;
import dev.kelvin.store.model.LeaseListener;
import dev.kelvin.store.model.Member;
import dev.kelvin.transport.GrpcConnection;
import dev.kelvin.transport.SendQueues;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Knows who holds each lease, to warn of late renewals and to explain expiries. A member sees its
 * own clients, and reports them to all others, because any of them can become the leader when this
 * one fails. Nothing here decides when a lease expires. Thread-safe, but {@link #step} is for one
 * thread.
 */
@NullMarked
public final class LeaseHolders implements LeaseListener {
  public static final long PERIOD_MILLIS = 250;

  /** A sighting with its place in the table, and a share of its holder. */
  public static final int SIGHTING_BYTES = 200;

  private static final int STEP_SIGHTINGS = 20_000;
  private static final int REPORT_SIGHTINGS = 2000;
  private static final int MAX_LATE_LEASES = 30;
  private static final int MAX_USER_CHARS = 128;

  /** A member that has not run for so long has kept its clients waiting. */
  private static final long PAUSE_MILLIS = 2000;

  private static final long STORE_LAG_MILLIS = 3000;

  /** The lease that has come nearest to its expiry is the first. */
  public static final Comparator<LateLease> LATEST_FIRST =
      Comparator.comparingDouble(late -> -(double) late.getGapMillis() / late.getTtlSeconds());

  private final long self;
  private final Supplier<RaftStatus> status;
  private final Reader reader;
  private final Supplier<ClusterState> cluster;
  private final MemberReports reports;
  private final long maxSightings;
  private final long startMillis;
  private final Map<Long, Sighting> sightings = new ConcurrentHashMap<>();
  private final Interner<Holder> holders = Interners.newWeakInterner();
  private final LongAdder lateRenewals = new LongAdder();

  /** The total since the start. */
  private final AtomicLong leaderlessMillis = new AtomicLong();

  private volatile Survey lastSurvey = new Survey(0);

  // Used only by step().
  private long stepMillis;
  private boolean hadLeader;
  private Survey survey = lastSurvey;

  /** One pass over all sightings, which can take several steps. */
  private final class Survey {
    /** The term of the leader; 0 for none. A new one may have just started, and know no holder. */
    final long term;

    final Iterator<Map.Entry<Long, Sighting>> rest = sightings.entrySet().iterator();
    final MinMaxPriorityQueue<LateLease> late =
        MinMaxPriorityQueue.orderedBy(LATEST_FIRST).maximumSize(MAX_LATE_LEASES).create();
    int overdue;

    Survey(long term) {
      this.term = term;
    }
  }

  public LeaseHolders(
      long self,
      Supplier<RaftStatus> status,
      Reader reader,
      Supplier<ClusterState> cluster,
      MemberReports reports,
      long maxSightings) {
    this.self = self;
    this.status = status;
    this.reader = reader;
    this.cluster = cluster;
    this.reports = reports;
    this.maxSightings = maxSightings;
    startMillis = reports.nowMillis();
    stepMillis = startMillis;
  }

  /** Returns a client of this member. */
  public Holder holder(String user, String address, Optional<GrpcConnection> connection) {
    var name =
        LeaseHolder.newBuilder()
            .setUser(Ascii.truncate(user, MAX_USER_CHARS, "..."))
            .setAddress(address)
            .setMember(cluster.get().member(self).map(Member::name).orElse(""));
    return holders.intern(new Holder(name.build(), self, connection));
  }

  public void granted(long lease, long ttlSeconds, Holder holder) {
    // Half of the room is kept for leases that are renewed.
    var sighting =
        sightings.size() < maxSightings / 2
            ? sighting(lease, ttlSeconds, holder, reports.nowMillis(), leaderlessMillis.get())
            : null;
    if (sighting != null) {
      synchronized (sighting) {
        if (!sighting.renewed) {
          sighting.seeHere(holder);
        }
      }
    }
  }

  /** Returns null if there is no room. The store may be behind, and not have the lease yet. */
  private @Nullable Sighting sighting(
      long lease, long ttlSeconds, Holder holder, long seenMillis, long leaderlessBeforeMillis) {
    return sightings.computeIfAbsent(
        lease,
        _ ->
            sightings.size() < maxSightings
                ? new Sighting(
                    ttlSeconds, holder, seenMillis, leaderlessBeforeMillis, reports.nowMillis())
                : null);
  }

  /** Notes that a renewal has arrived. */
  public Renewal begin(long lease, Holder holder) {
    return new Renewal(lease, holder);
  }

  /** A renewal that waits for the leader. */
  public final class Renewal {
    private final long lease;
    private final Holder holder;
    private final long arrivedMillis = reports.nowMillis();
    private final long leaderlessBeforeMillis = leaderlessMillis.get();

    private Renewal(long lease, Holder holder) {
      this.lease = lease;
      this.holder = holder;
    }

    /** Notes the answer, which is 0 seconds for a lease that has ended. */
    public void granted(long seconds) {
      if (seconds > 0) {
        end(true, seconds);
      }
    }

    public void failed() {
      var known = reader.lease(lease);
      if (known != null) {
        end(false, known.ttl());
      }
    }

    private void end(boolean granted, long ttlSeconds) {
      var sighting = sighting(lease, ttlSeconds, holder, arrivedMillis, leaderlessBeforeMillis);
      if (sighting == null) {
        return;
      }
      long now = reports.nowMillis();
      synchronized (sighting) {
        sighting.seeHere(holder);
        if (!granted) {
          sighting.waitMillis = Math.max(sighting.waitMillis, now - arrivedMillis);
        } else if (sighting.renew(arrivedMillis, leaderlessBeforeMillis, now)) {
          lateRenewals.increment();
        }
      }
    }
  }

  @Override
  public void changed(List<LeaseChange> applied) {
    for (var change : applied) {
      if (change instanceof LeaseChange.Gone(long lease)) {
        sightings.remove(lease);
      }
    }
  }

  @Override
  public void replaced() {
    sightings.keySet().removeIf(lease -> reader.lease(lease) == null);
  }

  /** Takes what another member reports. */
  public void hear(long member, MemberReport report, long arrivedMillis) {
    for (var told : report.getSightingsList()) {
      var holder =
          holders.intern(
              new Holder(report.getHolders(told.getHolder()), told.getMember(), Optional.empty()));
      var sighting =
          sighting(
              told.getLease(),
              told.getTtlSeconds(),
              holder,
              arrivedMillis - told.getIdleMillis(),
              leaderlessMillis.get());
      if (sighting != null) {
        synchronized (sighting) {
          sighting.hear(
              told, holder, told.getMember() == member, leaderlessMillis.get(), arrivedMillis);
        }
      }
    }
  }

  /** Examines silent holders, and reports what is new. Call this every {@link #PERIOD_MILLIS}. */
  public void step() {
    long now = reports.nowMillis();
    var raft = status.get();
    // A member that starts has no leader, whatever the cluster has.
    hadLeader |= raft.leader() != 0;
    if (hadLeader && raft.leader() == 0) {
      leaderlessMillis.addAndGet(now - stepMillis);
    }
    if (now - stepMillis > PAUSE_MILLIS) {
      sightings.values().forEach(sighting -> sighting.paused(now - stepMillis));
    }
    stepMillis = now;

    if (!survey.rest.hasNext()) {
      survey = new Survey(raft.leader() == 0 ? 0 : raft.term());
    }
    var queues = new SendQueues();
    var report = new Report();
    for (int i = 0; i < STEP_SIGHTINGS && survey.rest.hasNext(); i++) {
      var next = survey.rest.next();
      if (mayExist(next.getKey(), next.getValue(), now)) {
        examine(next.getValue(), queues, now);
        survey(next.getKey(), next.getValue(), report, now);
      } else {
        sightings.remove(next.getKey(), next.getValue());
      }
    }
    report.send();
    if (!survey.rest.hasNext()) {
      lastSurvey = survey;
    }
  }

  /** The store does not tell of the end of a lease that had ended before its sighting came. */
  private boolean mayExist(long lease, Sighting sighting, long nowMillis) {
    sighting.confirmed = sighting.confirmed || reader.lease(lease) != null;
    return sighting.confirmed || nowMillis - sighting.createdMillis < STORE_LAG_MILLIS;
  }

  /** Pings a holder that has let half of its time pass, and notes what comes of it. */
  private static void examine(Sighting sighting, SendQueues queues, long nowMillis) {
    GrpcConnection connection;
    OptionalLong pingedNanos;
    synchronized (sighting) {
      if (sighting.holder.connection().isEmpty()
          || nowMillis - sighting.seenMillis < sighting.ttlMillis / 2) {
        return;
      }
      connection = sighting.holder.connection().get();
      pingedNanos = sighting.pingedNanos;
      if (pingedNanos.isEmpty()) {
        sighting.pingedNanos = OptionalLong.of(connection.ping());
        return;
      }
    }
    var finding =
        switch (connection.echo(pingedNanos.getAsLong(), queues)) {
          case ANSWERED -> Reason.STOPPED_RENEWING;
          case UNANSWERED -> Reason.CLIENT_PAUSED;
          case UNDELIVERED -> Reason.CLIENT_UNREACHABLE;
          case CLOSED -> Reason.CONNECTION_CLOSED;
        };
    synchronized (sighting) {
      // A client that has stopped renewing may close its connection later.
      if (sighting.pingedNanos.equals(pingedNanos)
          && sighting.local
          && sighting.finding != finding
          && sighting.finding != Reason.STOPPED_RENEWING) {
        sighting.finding = finding;
        sighting.news = true;
      }
    }
  }

  private void survey(long lease, Sighting sighting, Report report, long nowMillis) {
    synchronized (sighting) {
      if (sighting.news || (survey.term != 0 && survey.term != lastSurvey.term)) {
        sighting.news = false;
        report.add(
            sighting.holder.name(),
            sighting.report(leaderlessMillis.get(), nowMillis).setLease(lease));
      }
      if (sighting.local) {
        sighting
            .asLate(lease, nowMillis)
            .ifPresent(
                late -> {
                  survey.late.add(late);
                  survey.overdue += late.getOverdue() ? 1 : 0;
                });
      }
    }
  }

  /** Sightings for the other members. */
  private final class Report {
    private final MemberReport.Builder report = MemberReport.newBuilder();
    private final Map<LeaseHolder, Integer> places = new HashMap<>();

    void add(LeaseHolder holder, LeaseSighting.Builder sighting) {
      if (places.putIfAbsent(holder, places.size()) == null) {
        report.addHolders(holder);
      }
      report.addSightings(sighting.setHolder(Objects.requireNonNull(places.get(holder))));
      if (report.getSightingsCount() == REPORT_SIGHTINGS) {
        send();
      }
    }

    void send() {
      if (!places.isEmpty()) {
        reports.send(report.build());
        report.clear();
        places.clear();
      }
    }
  }

  /** Says why a lease expires now. */
  public LeaseExpiry explain(long lease, long ttlSeconds) {
    long now = reports.nowMillis();
    var expiry = LeaseExpiry.newBuilder().setLease(lease).setTtlSeconds(ttlSeconds);
    var sighting = sightings.get(lease);
    if (sighting == null) {
      return expiry.setIdleMillis(now - startMillis).build();
    }
    synchronized (sighting) {
      expiry
          .setHolder(sighting.holder.name())
          .setRenewed(sighting.renewed)
          // A report that was delayed makes its renewal seem later.
          .setIdleMillis(Math.max(now - sighting.seenMillis, sighting.ttlMillis))
          .setWaitMillis(sighting.waitMillis)
          .setLeaderlessMillis(leaderlessMillis.get() - sighting.leaderlessBeforeMillis);
      return expiry.setReason(reason(sighting, expiry.getLeaderlessMillis())).build();
    }
  }

  /** A client that renews in time survives trouble for half of its TTL. */
  private Reason reason(Sighting sighting, long withoutLeaderMillis) {
    if (withoutLeaderMillis >= sighting.ttlMillis / 2) {
      return Reason.NO_LEADER;
    }
    if (sighting.waitMillis >= sighting.ttlMillis / 2) {
      return Reason.CLUSTER_SLOW;
    }
    if (!sighting.renewed) {
      return Reason.NEVER_RENEWED;
    }
    boolean memberStayed =
        sighting.local
            || reports
                .presence(sighting.holder.member())
                .filter(member -> member.sinceMillis() <= sighting.seenMillis)
                .isPresent();
    return sighting.finding != Reason.NO_RENEWAL || memberStayed
        ? sighting.finding
        : Reason.MEMBER_LOST;
  }

  /** Returns the leases of this member's clients that have come nearest to their expiry. */
  public List<LateLease> lateLeases() {
    return lastSurvey.late.stream().sorted(LATEST_FIRST).toList();
  }

  /** The number of leases whose renewal this member misses. */
  public int overdueLeases() {
    return lastSurvey.overdue;
  }

  public long lateRenewals() {
    return lateRenewals.sum();
  }
}
