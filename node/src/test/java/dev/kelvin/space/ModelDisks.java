package dev.kelvin.space;

import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.space.DiskRule.Decision;
import dev.kelvin.space.DiskRule.Situation;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The sizes of a cluster whose members do what the {@link DiskRule} says. The first one leads. */
@NullMarked
final class ModelDisks {
  static final long TICK_MILLIS = 100;

  /** One member. Its store has the live data, the history, and what is not reclaimed. */
  final class Disk {
    final long volumeBytes;
    final DiskPlan plan;
    long foreignBytes;
    long wasteBytes;
    long logBytes;
    int defragmentationTicks;
    Decision decision = Decision.ROOMY;

    /** The store of a member that waits for a snapshot. */
    boolean stale;

    long staleLiveBytes;
    long staleRevision;

    Disk(long volumeBytes) {
      this.volumeBytes = volumeBytes;
      plan = new DiskPlan(volumeBytes);
    }

    long reserveBytes() {
      return plan.reserveBytes(plan.segmentBytes(), Math.min(plan.memtableBytes(), 64 << 20));
    }

    long historyBytes() {
      return historyBytesUpTo(stale ? staleRevision : revision);
    }

    long usedBytes() {
      return (stale ? staleLiveBytes : liveBytes) + historyBytes();
    }

    /** Negative for a member that would lag behind. */
    long usableBytes() {
      return volumeBytes - foreignBytes - logBytes - usedBytes() - wasteBytes;
    }

    /** What the store can take, with the whole log. */
    long spaceBytes() {
      return volumeBytes - foreignBytes - plan.logBytes() - reserveBytes();
    }

    DiskSizes sizes() {
      return DiskSizes.newBuilder()
          .setStoreBytes(usedBytes() + wasteBytes)
          .setInUseBytes(usedBytes())
          .setUsedBytes(usedBytes())
          .setHistoryBytes(historyBytes())
          .setHistoryComplete(true)
          .setFreeBytes(usableBytes() - reserveBytes())
          .setReserveBytes(reserveBytes())
          .setForeignBytes(foreignBytes)
          .setQuotaBytes(DiskRule.UNLIMITED_BYTES)
          .setCompactRevision(compactRevision)
          .setVoter(true)
          .setLacksRoomForSnapshot(stale)
          .build();
    }
  }

  final List<Disk> disks;
  final List<Long> compactions = new ArrayList<>();
  long nowMillis;
  long liveBytes;
  long revision;
  long compactRevision;
  long pinnedRevision = Long.MAX_VALUE;

  /** How long a defragmentation takes. */
  int reclaimTicks = 5;

  private final NavigableMap<Long, Long> replacedSums = new TreeMap<>();
  private final NavigableMap<Long, Long> revisionsByTime = new TreeMap<>();
  private HistorySizes history = HistorySizes.at(0);
  private boolean writing;

  ModelDisks(long... volumeBytes) {
    disks = IntStream.range(0, volumeBytes.length).mapToObj(i -> new Disk(volumeBytes[i])).toList();
    replacedSums.put(0L, 0L);
    revisionsByTime.put(Long.MIN_VALUE, 0L);
  }

  Disk leader() {
    return disks.getFirst();
  }

  long historyBytesUpTo(long last) {
    return Math.max(0, sumAt(last) - sumAt(compactRevision));
  }

  private long sumAt(long at) {
    return replacedSums.floorEntry(at).getValue();
  }

  long oldRevision() {
    return revisionsByTime.floorEntry(nowMillis - DiskRule.RECENT_MILLIS).getValue();
  }

  /** Asks for a put that replaces some live data. Returns whether it was admitted. */
  boolean put(long bytes, long replacedBytes) {
    writing = true;
    var decision = leader().decision;
    if (decision.refusesWrites() || decision.admittedBytes() < 0) {
      return false;
    }
    change(bytes, Math.min(replacedBytes, liveBytes));
    return true;
  }

  void delete(long bytes) {
    change(0, bytes);
  }

  private void change(long writtenBytes, long replacedBytes) {
    liveBytes += writtenBytes - replacedBytes;
    replacedSums.put(revision + 1, sumAt(revision) + replacedBytes);
    revision++;
    revisionsByTime.put(nowMillis, revision);
    history = history.plus(revision, replacedBytes, writtenBytes, leader().volumeBytes / 256);
    disks.forEach(
        disk -> disk.logBytes = Math.min(disk.plan.logBytes(), disk.logBytes + writtenBytes));
  }

  /** From now on, the member gets nothing until a snapshot fits beside its store. */
  void fallBehind(Disk disk) {
    disk.stale = true;
    disk.staleLiveBytes = liveBytes;
    disk.staleRevision = revision;
  }

  List<DiskSizes> sizes() {
    return disks.stream().map(Disk::sizes).toList();
  }

  Situation situation(int member, List<DiskSizes> sizes) {
    var disk = disks.get(member);
    var others = new ArrayList<>(sizes);
    return new Situation(
        nowMillis,
        others.remove(member),
        others,
        (disks.size() - 1) / 2,
        true,
        writing,
        new DiskRule.History(history, oldRevision(), pinnedRevision, 0, 0),
        disk.logBytes,
        disk.plan.logBytes());
  }

  void tick() {
    nowMillis += TICK_MILLIS;
    var sizes = sizes();
    for (int i = 0; i < disks.size(); i++) {
      disks.get(i).decision = DiskRule.decide(situation(i, sizes), disks.get(i).decision);
    }
    writing = false;
    if (leader().decision.compaction() > 0) {
      compact(leader().decision.compaction());
    }
    disks.forEach(this::act);
  }

  void tick(int count) {
    for (int i = 0; i < count; i++) {
      tick();
    }
  }

  private void compact(long compaction) {
    disks.forEach(disk -> disk.wasteBytes += disk.historyBytes());
    compactRevision = compaction;
    disks.forEach(disk -> disk.wasteBytes -= disk.historyBytes());
    history = history.after(compaction);
    compactions.add(compaction);
  }

  private void act(Disk disk) {
    if (disk.decision.shortensLog()) {
      disk.logBytes = Math.min(disk.logBytes, 2 * disk.plan.segmentBytes());
    }
    if (disk.defragmentationTicks > 0 && --disk.defragmentationTicks == 0) {
      disk.wasteBytes = 0;
    } else if (disk.defragmentationTicks == 0 && disk.decision.defragments()) {
      disk.defragmentationTicks = disk.wasteBytes > 0 ? reclaimTicks : 0;
    }
    if (disk.stale && leader().usedBytes() + leader().wasteBytes <= disk.usableBytes()) {
      disk.stale = false;
      disk.wasteBytes = leader().wasteBytes;
    }
  }
}
