package dev.kelvin.space;

import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.space.HistorySizes.Point;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides what gives way when disk space is short: copies of small values, the log, the holds of
 * backups, and history. It is a pure function of the members' sizes, and every member evaluates it.
 * docs/internals/disk-rule.md has the reasons for the thresholds.
 *
 * <p>A member's <i>space</i> is the size that its store can reach before the reserve or the quota.
 * Its <i>room</i> is the part of it that live data leave.
 */
@NullMarked
public final class DiskRule {
  /** Stands for no limit. A few of them can be added up. */
  public static final long UNLIMITED_BYTES = Long.MAX_VALUE / 8;

  /** History that is younger goes last. */
  static final long RECENT_MILLIS = 3_600_000;

  /** Writes wait for space for less time than a request has. */
  static final long WAIT_MILLIS = 6000;

  /**
   * How long a hold that does not move keeps its changes: while writes wait, and shortly before.
   */
  private static final long STALLED_MILLIS = 4000;

  private static final long EARLY_STALLED_MILLIS = 15_000;

  /** Less is not worth a defragmentation while there is room. */
  private static final long HARMLESS_WASTE_BYTES = 64 << 20;

  /** History gives way when less than this part of the room is free, until twice as much is. */
  private static final int OLD_PARTS = 4;

  private static final int RECENT_PARTS = 8;

  /**
   * What a member knows.
   *
   * @param others the last reports of the other members; one that has made none counts as roomy
   * @param toleratedFailures the voters beyond a quorum
   * @param givesWay whether history may be compacted for space
   * @param writing whether a write has added data since the last decision, or has asked to
   * @param logBytes what the log takes
   * @param fullLogBytes what it may take
   */
  public record Situation(
      long nowMillis,
      DiskSizes own,
      List<DiskSizes> others,
      int toleratedFailures,
      boolean givesWay,
      boolean writing,
      History history,
      long logBytes,
      long fullLogBytes) {}

  /**
   * What a member knows of its history.
   *
   * @param kept the sizes after the last compaction
   * @param oldRevision the last revision before the last hour
   * @param pinnedRevision the oldest revision that an undo needs
   * @param holdStalledMillis for how long the hold of a backup has kept compacted changes without
   *     moving
   * @param heldBytes what is compacted, and not removed yet
   */
  public record History(
      HistorySizes kept,
      long oldRevision,
      long pinnedRevision,
      long holdStalledMillis,
      long heldBytes) {}

  /**
   * What a member does.
   *
   * @param compaction the revision that it compacts if it leads; 0 for none
   * @param admittedBytes how much it may write until the next decision; can be negative
   * @param writesWait whether further writes wait, because space is coming back
   * @param refusesWrites whether it is short of space
   * @param waitingSinceMillis since when writes have waited; {@link Long#MAX_VALUE} if none does
   * @param spaceBytes the least space of a member that counts
   */
  public record Decision(
      long compaction,
      long admittedBytes,
      boolean writesWait,
      boolean refusesWrites,
      long waitingSinceMillis,
      boolean inlinesValues,
      boolean shortensLog,
      boolean keepsHolds,
      boolean defragments,
      boolean measuresHistory,
      long spaceBytes) {
    /** What comes before the first decision. */
    public static final Decision ROOMY =
        new Decision(
            0, UNLIMITED_BYTES, false, false, Long.MAX_VALUE, true, false, true, false, false, 0);
  }

  private final Situation now;
  private final Decision last;
  private final HistorySizes history;
  private final DiskSizes own;

  /** The disk space that a quorum has. Foreign files count only down to that. */
  private final long quorumBytes;

  private final long ownSpaceBytes;

  /** The least space among the members that the loss of history can help. */
  private final long spaceBytes;

  private DiskRule(Situation now, Decision last) {
    this.now = now;
    this.last = last;
    history = now.history().kept();
    own = now.own();
    quorumBytes =
        members()
            .filter(DiskSizes::getVoter)
            .mapToLong(member -> member.getStoreBytes() + member.getFreeBytes())
            .sorted()
            .skip(now.toleratedFailures())
            .findFirst()
            .orElse(UNLIMITED_BYTES);
    ownSpaceBytes = spaceBytes(own, own.getFreeBytes());
    spaceBytes =
        members()
            .mapToLong(member -> spaceBytes(member, countedFreeBytes(member)))
            .filter(bytes -> bytes > liveBytes())
            .min()
            .orElse(UNLIMITED_BYTES);
  }

  public static Decision decide(Situation now, Decision last) {
    return new DiskRule(now, last).decide();
  }

  /** Returns by how much the store can grow while it keeps its history from a revision on. */
  public static long roomBytesKeeping(Situation now, long revision) {
    var rule = new DiskRule(now, Decision.ROOMY);
    long freedBytes = rule.history.bytesUpTo(rule.lastAllowed(at -> at.revision() <= revision));
    return Math.max(0, rule.leastSpaceBytes() - rule.own.getUsedBytes() + freedBytes);
  }

  private Decision decide() {
    var forWrites = forWrites();
    // A member that refuses writes asks for a little more before it takes them again.
    long marginBytes = last.refusesWrites() ? own.getReserveBytes() / 8 : 0;
    // If foreign files crowd this member, it gets only what the others need.
    var furthest = ownSpaceBytes < spaceBytes ? forWrites : lastAllowed(_ -> true);
    boolean fits =
        ownSpaceBytes - marginBytes > own.getUsedBytes() - history.bytesUpTo(furthest)
            || !own.getHistoryComplete();
    long freeBytes = leastSpaceBytes() - own.getStoreBytes();
    long waitingBytes = Math.min(own.getFreeBytes(), leastSpaceBytes() - own.getInUseBytes());
    long waitingSinceMillis =
        waitingBytes > 0 || !fits
            ? Long.MAX_VALUE
            : Math.min(last.waitingSinceMillis(), now.writing() ? now.nowMillis() : Long.MAX_VALUE);
    boolean writesWait =
        now.givesWay() && fits && now.nowMillis() - WAIT_MILLIS < waitingSinceMillis;
    boolean shortensLog = own.getFreeBytes() + now.logBytes() < 2 * now.fullLogBytes();
    boolean catchingUp = members().anyMatch(DiskSizes::getLacksRoomForSnapshot);
    return new Decision(
        Stream.concat(Stream.of(forWrites).filter(_ -> now.writing()), forSnapshots())
            .filter(point -> history.bytesUpTo(point) > 0)
            .mapToLong(Point::revision)
            .max()
            .orElse(0),
        writesWait ? waitingBytes : own.getFreeBytes(),
        writesWait,
        !writesWait && own.getFreeBytes() < marginBytes,
        waitingSinceMillis,
        inlinesValues(),
        shortensLog,
        keepsHolds(),
        shortensLog || catchingUp || wastesTooMuch(freeBytes),
        now.givesWay() && (catchingUp || own.getInUseBytes() >= leastSpaceBytes() / 2),
        leastSpaceBytes());
  }

  private Stream<DiskSizes> members() {
    return Stream.concat(Stream.of(own), now.others().stream());
  }

  private long liveBytes() {
    return own.getUsedBytes() - own.getHistoryBytes();
  }

  private long leastSpaceBytes() {
    return Math.min(spaceBytes, ownSpaceBytes);
  }

  /** What a member would have free if foreign files took no more from it than from a quorum. */
  private long countedFreeBytes(DiskSizes member) {
    long belowQuorumBytes = quorumBytes - member.getStoreBytes() - member.getFreeBytes();
    return member.getFreeBytes() + Math.clamp(belowQuorumBytes, 0, member.getForeignBytes());
  }

  /**
   * The reserve grows and shrinks by twice the index, so a free byte holds less than one. A store
   * that is still small says little about the share of the index in a full one.
   */
  private static long spaceBytes(DiskSizes member, long freeBytes) {
    double costPerByte =
        1 + 2.0 * member.getIndexBytes() / Math.max(1, Math.max(member.getInUseBytes(), freeBytes));
    return Math.min(
        member.getQuotaBytes(), member.getStoreBytes() + (long) (freeBytes / costPerByte));
  }

  /**
   * The compaction that further writes need. History of the last hour stays until the writes after
   * it have taken half of the space that they found free. So a large deletion outlasts small
   * writes.
   */
  private Point forWrites() {
    long freeBytes = spaceBytes - own.getUsedBytes();
    long roomBytes = spaceBytes - liveBytes();
    if (spaceBytes == UNLIMITED_BYTES) {
      return history.points().getFirst();
    }
    var old = lastAllowed(point -> point.revision() <= now.history().oldRevision());
    if (freeBytes + history.bytesUpTo(old) >= roomBytes / RECENT_PARTS) {
      long lackBytes = roomBytes / OLD_PARTS - freeBytes;
      return choose(old, lackBytes, lackBytes + roomBytes / OLD_PARTS);
    }
    // If writes keep waiting, the space that was expected has not come.
    boolean starved = now.nowMillis() - WAIT_MILLIS / 2 >= last.waitingSinceMillis();
    var overtaken =
        lastAllowed(
            point ->
                starved
                    || point.revision() <= old.revision()
                    || history.writtenBytesAfter(point) >= freeBytes);
    long lackBytes = roomBytes / RECENT_PARTS - freeBytes;
    return choose(overtaken, lackBytes, lackBytes + roomBytes / RECENT_PARTS);
  }

  /**
   * The compactions that let snapshots fit beside the old stores of their receivers. A snapshot may
   * use the reserve. The sizes of a receiver count once they reflect the last compaction.
   */
  private Stream<Point> forSnapshots() {
    var all = lastAllowed(_ -> true);
    return now.others().stream()
        .filter(member -> member.getLacksRoomForSnapshot() && member.getHistoryComplete())
        .filter(member -> member.getCompactRevision() >= own.getCompactRevision())
        .filter(member -> historyBytesFor(member, 0) <= history.bytesUpTo(all))
        .map(
            member ->
                choose(
                    all,
                    historyBytesFor(member, member.getReserveBytes() / 2),
                    historyBytesFor(member, member.getReserveBytes())));
  }

  /** What must be compacted so that a snapshot leaves some bytes. The receiver removes it, too. */
  private long historyBytesFor(DiskSizes receiver, long leftBytes) {
    long diskBytes =
        receiver.getStoreBytes() + countedFreeBytes(receiver) + receiver.getReserveBytes();
    long lackBytes = own.getUsedBytes() + receiver.getUsedBytes() + leftBytes - diskBytes;
    return lackBytes - Math.min(lackBytes / 2, receiver.getHistoryBytes());
  }

  /** The furthest compaction that is allowed, and that meets a condition as all before it do. */
  private Point lastAllowed(Predicate<Point> condition) {
    return history.points().stream()
        .skip(1)
        .takeWhile(point -> now.givesWay() && point.revision() <= now.history().pinnedRevision())
        .takeWhile(condition)
        .reduce(history.points().getFirst(), (_, later) -> later);
  }

  /** A compaction up to a limit that frees what is lacking, and more only within the goal. */
  private Point choose(Point limit, long lackBytes, long goalBytes) {
    var chosen = history.points().getFirst();
    for (var next : history.points()) {
      boolean wanted =
          history.bytesUpTo(chosen) < lackBytes
              || (lackBytes > 0 && history.bytesUpTo(next) <= goalBytes);
      if (wanted && next.revision() <= limit.revision()) {
        chosen = next;
      }
    }
    return chosen;
  }

  private boolean inlinesValues() {
    long limitBytes = Math.min(own.getQuotaBytes(), own.getStoreBytes() + own.getFreeBytes());
    long allowedBytes = last.inlinesValues() ? limitBytes : limitBytes / 4 * 3;
    return own.getInUseBytes() < allowedBytes / 2 && own.getIndexBytes() < allowedBytes / 16;
  }

  /** Where writes can wait, a backup that moves may slow them down. It must never stop them. */
  private boolean keepsHolds() {
    if (!now.givesWay()) {
      return own.getStoreBytes() < ownSpaceBytes / 2;
    }
    long freeBytes = leastSpaceBytes() - own.getInUseBytes();
    long stalledMillis = now.history().holdStalledMillis();
    if (freeBytes <= 0 || !last.keepsHolds()) {
      return stalledMillis < STALLED_MILLIS;
    }
    return stalledMillis < EARLY_STALLED_MILLIS || freeBytes >= leastSpaceBytes() / 8;
  }

  /** etcd's alert for fragmentation fires when as much is wasted as is in use. */
  private boolean wastesTooMuch(long freeBytes) {
    long wasteBytes = own.getStoreBytes() - own.getUsedBytes() - now.history().heldBytes();
    return wasteBytes
        > Math.min(freeBytes / 2, Math.max(HARMLESS_WASTE_BYTES, own.getInUseBytes() / 4 * 3));
  }
}
