package dev.kelvin.group;

import dev.kelvin.auth.Principal;
import dev.kelvin.compaction.AutoCompaction;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.RaftReplica;
import dev.kelvin.space.Defragmentation;
import dev.kelvin.space.DiskRule;
import dev.kelvin.space.DiskRule.Decision;
import dev.kelvin.space.DiskRule.Situation;
import dev.kelvin.space.DiskSpaceMonitor;
import dev.kelvin.space.DiskSurvey;
import dev.kelvin.space.Volume;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.task.PeriodicTask;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Gathers the sizes of all members, and carries out what the {@link DiskRule} decides. */
@NullMarked
final class DiskUpkeep implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  private final AutoCompaction compaction;
  private final long fullLogBytes;
  private final RaftReplica replica;
  private final Store store;
  private final Defragmentation defragmentation;
  private final DiskSurvey survey;
  private final LongSupplier logBytes;
  private final LongSupplier clockMillis;

  /** The last report of each other member. It stays while that member is down. */
  private final Map<Long, DiskSizes> reports = new ConcurrentHashMap<>();

  private final ScheduledExecutorService historyThread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("kelvin-history").daemon().factory());

  private volatile @Nullable Situation situation;
  private volatile Decision decision = Decision.ROOMY;
  private Future<?> compacting = CompletableFuture.completedFuture(true);
  private long seenWrites;

  DiskUpkeep(
      NodeConfig config,
      RaftReplica replica,
      Store store,
      Volume volume,
      Defragmentation defragmentation,
      LongSupplier logBytes,
      LongSupplier clockMillis) {
    compaction = config.autoCompaction();
    fullLogBytes = config.replication().logRetentionBytes();
    this.replica = replica;
    this.store = store;
    this.defragmentation = defragmentation;
    this.logBytes = logBytes;
    this.clockMillis = clockMillis;
    var storage = config.storage();
    survey =
        new DiskSurvey(
            store,
            volume,
            storage.reserve(),
            storage.quotaBytes(),
            defragmentation::reclaimedRevision);
  }

  void start() {
    var _ =
        PeriodicTask.start(
            historyThread,
            DiskSpaceMonitor.PERIOD_MILLIS,
            "The survey of the history",
            () -> {
              var last = decision;
              if (last.measuresHistory()) {
                survey.measureHistory(last.spaceBytes());
              } else {
                survey.pause();
              }
            });
  }

  /** A standby has the history of its primary. */
  boolean compactsForSpace() {
    var journal = store.journal();
    return compaction.isForSpace(journal) && Standbys.isPrimary(journal);
  }

  /** What this member reports; the default instance until it has measured its disk. */
  DiskSizes sizes() {
    var now = situation;
    return now == null ? DiskSizes.getDefaultInstance() : now.own();
  }

  void receive(long member, DiskSizes sizes) {
    if (sizes.getQuotaBytes() > 0) {
      reports.put(member, sizes);
    }
  }

  long reclaimableBytes() {
    var own = sizes();
    return compactsForSpace()
        ? own.getStoreBytes() - own.getUsedBytes() + own.getHistoryBytes()
        : 0;
  }

  long roomBytesKeeping(long revision) {
    var now = situation;
    return now == null
        ? 0
        : (long) (DiskRule.roomBytesKeeping(now, revision) / store.files().compression());
  }

  /** Measures, decides and acts. The caller does what concerns writes and the log. */
  DiskSpaceMonitor.Verdict step() throws IOException {
    var now = measure();
    var next = DiskRule.decide(now, decision);
    long pinnedRevision = now.history().pinnedRevision();
    if (next.refusesWrites() && !decision.refusesWrites() && pinnedRevision < Long.MAX_VALUE) {
      LOG.warnf(
          "an undo or an import keeps the history from revision %d on, also from compactions. Repeat it to its end, or wait for %d minutes after its stop",
          pinnedRevision, Journals.UNDO_PIN_MILLIS / 60_000);
    }
    situation = now;
    decision = next;
    store.files().inlineValues(next.inlinesValues());
    store.holdHistory(next.keepsHolds());
    defragmentation.look(next.defragments());
    if (next.compaction() > 0 && replica.status().role() == RaftStatus.Role.LEADER) {
      compact(next.compaction(), now.own(), next.spaceBytes());
    }
    return new DiskSpaceMonitor.Verdict(now.own(), next);
  }

  private Situation measure() throws IOException {
    var status = replica.status();
    var cluster = store.cluster();
    var leader = reports.get(status.leader());
    boolean lacksRoom = replica.lacksRoomForSnapshot();
    if (lacksRoom && leader != null) {
      store.files().removeEarly(leader.getCompactRevision());
    }
    reports.keySet().removeIf(cluster.removed()::contains);
    long nowMillis = clockMillis.getAsLong();
    long logNowBytes = logBytes.getAsLong();
    var measured = survey.measure(nowMillis, logNowBytes);
    long writes = store.meter().puts() + replica.space().refusals();
    boolean writing = writes != seenWrites;
    seenWrites = writes;
    long voters = cluster.members().stream().filter(member -> !member.learner()).count();
    return new Situation(
        nowMillis,
        measured
            .sizes()
            .setVoter(!cluster.member(status.member()).map(Member::learner).orElse(true))
            .setLacksRoomForSnapshot(lacksRoom)
            .build(),
        List.copyOf(reports.values()),
        (int) (voters - 1) / 2,
        compactsForSpace(),
        writing,
        measured.history(),
        logNowBytes,
        fullLogBytes);
  }

  private void compact(long revision, DiskSizes before, long spaceBytes) {
    if (!compacting.isDone() || revision <= store.compactRevision()) {
      return;
    }
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    compacting =
        OwnProposals.propose(replica, CommandKind.COMPACT, Principal.NOBODY, request)
            .thenAccept(
                refusal -> {
                  if (refusal.isEmpty()) {
                    LOG.infof(
                        "compacted up to revision %d to make room: the history took %d of the %d MiB that a store can take. A larger disk keeps more of it, and --auto-compaction-retention 0 keeps all",
                        revision, before.getHistoryBytes() >> 20, spaceBytes >> 20);
                  }
                });
  }

  @Override
  public void close() {
    historyThread.shutdownNow();
    historyThread.close();
  }
}
