package dev.kelvin.lease;

import dev.kelvin.proto.care.LateLease;
import dev.kelvin.proto.history.LeaseExpiry.Reason;
import dev.kelvin.proto.report.LeaseSighting;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * What a member knows about the last renewal of a lease, or about its grant. Times are those of its
 * monotonic clock. Guarded by its own monitor.
 */
@NullMarked
final class Sighting {
  /** Reports take time. Within this, they are of the same renewal. */
  private static final long SAME_MILLIS = 200;

  private static final long REMEMBER_LATE_MILLIS = TimeUnit.MINUTES.toMillis(5);

  final long ttlMillis;
  Holder holder;

  /** Whether this process has seen the holder itself. */
  boolean local;

  /** False while the lease has only been granted. */
  boolean renewed;

  /** When that request arrived. */
  long seenMillis;

  /**
   * The longest wait for an answer since the last timely renewal. A client can give up long before
   * its last renewal succeeds.
   */
  long waitMillis;

  /** The member's total time without a leader at the last timely renewal. */
  long leaderlessBeforeMillis;

  Reason finding = Reason.NO_RENEWAL;

  /** When the holder was pinged, if that has happened since its last renewal. */
  OptionalLong pingedNanos = OptionalLong.empty();

  /**
   * Whether this member's store has been seen to have the lease, so that it will tell of its end.
   */
  boolean confirmed;

  /** When this member first heard of the lease. */
  final long createdMillis;

  /** Whether the other members are still to be told. */
  boolean news;

  private long longestGapMillis;
  private long lateMillis;

  Sighting(
      long ttlSeconds,
      Holder holder,
      long seenMillis,
      long leaderlessBeforeMillis,
      long nowMillis) {
    createdMillis = nowMillis;
    ttlMillis = TimeUnit.SECONDS.toMillis(ttlSeconds);
    this.holder = holder;
    this.seenMillis = seenMillis;
    this.leaderlessBeforeMillis = leaderlessBeforeMillis;
  }

  void seeHere(Holder client) {
    holder = client;
    local = true;
    finding = Reason.NO_RENEWAL;
    pingedNanos = OptionalLong.empty();
    news = true;
  }

  /** Notes a renewal that has succeeded, and returns whether it came late. */
  boolean renew(long arrivedMillis, long leaderlessMillis, long nowMillis) {
    long gapMillis = nowMillis - seenMillis;
    long waited = nowMillis - arrivedMillis;
    boolean late = isLate(gapMillis);
    if (late) {
      longestGapMillis = Math.max(gapMillis, wasLate(nowMillis) ? longestGapMillis : 0);
      lateMillis = nowMillis;
    } else if (waited < ttlMillis / 4) {
      waitMillis = 0;
      leaderlessBeforeMillis = leaderlessMillis;
    }
    waitMillis = Math.max(waitMillis, waited);
    seenMillis = arrivedMillis;
    renewed = true;
    return late;
  }

  /** Notes that this process has not run, so that renewals have waited in its sockets. */
  synchronized void paused(long millis) {
    if (local) {
      waitMillis = Math.max(waitMillis, millis);
      news = true;
    }
  }

  /** Clients renew after a third or half of the time. */
  private boolean isLate(long gapMillis) {
    return gapMillis > ttlMillis / 3 * 2;
  }

  private boolean wasLate(long nowMillis) {
    return longestGapMillis > 0 && nowMillis - lateMillis < REMEMBER_LATE_MILLIS;
  }

  /** Describes the lease if its renewal is missing, or has recently come late. */
  Optional<LateLease> asLate(long lease, long nowMillis) {
    boolean overdue = renewed && isLate(nowMillis - seenMillis);
    if (!overdue && !wasLate(nowMillis)) {
      return Optional.empty();
    }
    long gapMillis =
        Math.max(overdue ? nowMillis - seenMillis : 0, wasLate(nowMillis) ? longestGapMillis : 0);
    return Optional.of(
        LateLease.newBuilder()
            .setLease(lease)
            .setTtlSeconds(ttlMillis / 1000)
            .setHolder(holder.name())
            .setGapMillis(gapMillis)
            .setOverdue(overdue)
            .build());
  }

  LeaseSighting.Builder report(long leaderlessMillis, long nowMillis) {
    return LeaseSighting.newBuilder()
        .setMember(holder.member())
        .setTtlSeconds(ttlMillis / 1000)
        .setRenewed(renewed)
        .setIdleMillis(nowMillis - seenMillis)
        .setWaitMillis(waitMillis)
        .setLeaderlessMillis(leaderlessMillis - leaderlessBeforeMillis)
        .setFinding(finding);
  }

  /**
   * Takes what another member reports, unless that is outdated.
   *
   * @param firstHand whether the holder is a client of that member
   */
  void hear(
      LeaseSighting told, Holder client, boolean firstHand, long leaderlessMillis, long nowMillis) {
    long laterMillis = nowMillis - told.getIdleMillis() - seenMillis;
    // Hearsay can be so delayed that it seems newer, and so can the report of a grant.
    int byTime = Math.abs(laterMillis) > SAME_MILLIS ? Long.signum(laterMillis) : 0;
    int order = told.getRenewed() == renewed ? byTime : Boolean.compare(told.getRenewed(), renewed);
    if (order < 0 || (order > 0 && renewed && !firstHand)) {
      return;
    }
    if (order > 0) {
      seenMillis += laterMillis;
      renewed = told.getRenewed();
      waitMillis = 0;
      leaderlessBeforeMillis = leaderlessMillis;
    }
    waitMillis = Math.max(waitMillis, told.getWaitMillis());
    leaderlessBeforeMillis =
        Math.min(leaderlessBeforeMillis, leaderlessMillis - told.getLeaderlessMillis());
    if (order > 0 || firstHand || (!local && finding == Reason.NO_RENEWAL)) {
      holder = client;
      local = false;
      finding = told.getFinding();
    }
  }
}
