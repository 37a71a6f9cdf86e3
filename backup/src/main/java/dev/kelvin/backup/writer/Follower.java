package dev.kelvin.backup.writer;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.repository.DigestObject.Occasion;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Span;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Lineage;
import dev.kelvin.proto.standby.ClusterRole;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out which cluster answers and what it allows, begins its timeline, and copies its changes.
 */
@NullMarked
final class Follower {

  private final Repository repository;
  private final WriterState state;
  private final Hold hold;
  private final Policy policy;
  private final TargetWatch watch;
  private final RoleWatch role;
  private Optional<ChangeStream> stream = Optional.empty();

  /** The timeline that has its first snapshot, if the writer takes only snapshots. */
  private String begunId = "";

  /** Where the cluster has stopped being the primary, once the target has all up to there. */
  private Optional<JournalPosition> storedEnd = Optional.empty();

  Follower(
      Repository repository,
      WriterState state,
      Hold hold,
      Policy policy,
      TargetWatch watch,
      RoleWatch role) {
    this.repository = repository;
    this.state = state;
    this.hold = hold;
    this.policy = policy;
    this.watch = watch;
    this.role = role;
  }

  /**
   * @param last whether the writer ends after this step
   */
  void step(Cluster cluster, boolean last) throws IOException {
    try {
      if (stream.isEmpty()) {
        stream = connect(cluster);
      }
      if (stream.isPresent()) {
        catchUp(cluster, stream.get(), last);
      }
    } catch (NoEndpointException e) {
      // The cluster may come back from old disks, where a hold that moves on would hide that.
      hold.stay();
      throw e;
    } catch (ServerException e) {
      leaveStream();
      if (!Cluster.says(e, ApiError.MIGRATING)) {
        throw e;
      }
      hold.drop();
      state.enter(
          new Condition(
              Reason.MIGRATING, "the cluster follows an etcd; the backup begins after the cutover"),
          Optional.empty(),
          Optional.empty());
    } catch (IOException | RuntimeException e) {
      leaveStream();
      throw e;
    }
  }

  /** The target then says where to go on. */
  private void leaveStream() {
    stream = Optional.empty();
    hold.stay();
  }

  private void catchUp(Cluster cluster, ChangeStream changes, boolean last) throws IOException {
    var running = running("snapshots and changes", changes.catalog());
    ChangeStream.Progress progress;
    do {
      progress = changes.copy(cluster, last);
      if (progress == ChangeStream.Progress.BROKEN) {
        leaveStream();
        return;
      }
      if (progress == ChangeStream.Progress.ENDED) {
        leaveStream();
        confirm(cluster, Timeline.numberOf(changes.catalog().id()), changes.position());
        rest();
        return;
      }
      state.enter(running, Optional.of(changes.catalog()), Optional.of(changes.completeAt()));
      state.succeeded(WriterState.Task.CHANGES);
    } while (progress == ChangeStream.Progress.BEHIND);
  }

  private Condition running(String what, Catalog catalog) {
    return new Condition(
        Reason.RUNNING,
        "writing " + what + " of timeline " + catalog.id() + " to " + repository.target().url());
  }

  /** Returns empty if only snapshots are written. */
  private Optional<ChangeStream> connect(Cluster cluster) throws IOException {
    var duty = role.duty(cluster);
    var status = cluster.status();
    var end = status.getNow().getPosition();
    if (duty == RecordWatch.Duty.CONFIRM && policy.continuous()) {
      confirm(cluster, status.getClusterId(), end);
    }
    boolean done = !policy.continuous() || storedEnd.equals(Optional.of(end));
    if (duty != RecordWatch.Duty.STORE
        || (status.getStandby().getRole() != ClusterRole.PRIMARY && done)) {
      rest();
      return Optional.empty();
    }
    var id = Timeline.idOf(status.getClusterId());
    var catalog =
        state
            .catalog()
            .filter(known -> known.id().equals(id))
            .orElseGet(() -> new Catalog(repository, id));
    try {
      return connect(cluster, status, catalog);
    } catch (BackupException e) {
      if (e.reason() == Reason.TARGET_FULL) {
        // What has expired must go before anything can be written.
        state.allowUpkeep(catalog);
      }
      throw e;
    }
  }

  private Optional<ChangeStream> connect(Cluster cluster, HistoryStatus status, Catalog catalog)
      throws IOException {
    if (policy.continuous() && Feature.JOURNAL.isIn(status.getClusterFormat())) {
      var changes = resume(cluster, status, catalog);
      watch.begin(catalog);
      return Optional.of(changes);
    }
    hold.drop();
    if (!begunId.equals(catalog.id())) {
      if (prepare(cluster, catalog).snapshots().isEmpty()) {
        Upkeep.saveSnapshot(cluster, repository, catalog, state, Occasion.SINGLE);
      }
      watch.begin(catalog);
      begunId = catalog.id();
    }
    var mode =
        policy.continuous()
            ? new Condition(
                Reason.OLD_CLUSTER_FORMAT,
                "only snapshots are written until the upgrade of the cluster is finished")
            : running("snapshots", catalog);
    state.enter(mode, Optional.of(catalog), Optional.empty());
    return Optional.empty();
  }

  /**
   * Tells a cluster that is no primary that its changes are stored. A switchover waits for that.
   */
  private void confirm(Cluster cluster, long timelineId, JournalPosition end) throws IOException {
    if (!storedEnd.equals(Optional.of(end))) {
      hold.takeAt(end, cluster, timelineId, repository.target());
      storedEnd = Optional.of(end);
    }
  }

  /** Leaves the timeline to the next primary. */
  private void rest() {
    hold.drop();
    state.enter(
        new Condition(
            Reason.STANDBY, "the cluster is no primary; the backup goes on after a promotion"),
        Optional.empty(),
        Optional.empty());
  }

  private Timeline prepare(Cluster cluster, Catalog catalog) throws IOException {
    var timeline = catalog.refresh();
    cluster.requireNotBehind(timeline);
    watch.followSettings();
    return timeline;
  }

  /** Goes on after the timeline's last changes if the cluster can, and else after a snapshot. */
  private ChangeStream resume(Cluster cluster, HistoryStatus status, Catalog catalog)
      throws IOException {
    long clusterId = status.getClusterId();
    var timeline = prepare(cluster, catalog);
    var target = repository.target();
    takeHold(cluster, status, timeline);
    var lineage = lineageAtHead(cluster, timeline);
    // Another writer may have got further since the listing, and taken the hold along.
    while (lineage.isEmpty()) {
      var head = headOf(timeline);
      timeline = catalog.refresh();
      if (headOf(timeline).equals(head)) {
        break;
      }
      lineage = lineageAtHead(cluster, timeline);
    }
    var head = headOf(timeline);
    // The writer of the original would move a shared hold beyond what this copy has.
    boolean copied = target.separateFromOriginal();
    if (lineage.isPresent()) {
      if (copied) {
        hold.takeAt(head.orElseThrow().through(), cluster, clusterId, target);
      }
      return streamAfter(head.orElseThrow(), lineage.get(), catalog);
    }
    if (copied) {
      hold.take(cluster, clusterId, target);
    }
    return streamAfterSnapshot(cluster, clusterId, catalog, head);
  }

  /**
   * A promoted cluster has no record from before its promotion, and keeps those after it a while.
   */
  private void takeHold(Cluster cluster, HistoryStatus status, Timeline timeline)
      throws IOException {
    long sequence = status.getStandby().getHandoverSequence();
    var handover =
        headOf(timeline)
            .map(Extent::through)
            .filter(end -> sequence != 0 && end.getSequence() == sequence);
    if (handover.isPresent()) {
      try {
        hold.takeAt(handover.get(), cluster, status.getClusterId(), repository.target());
        return;
      } catch (ServerException e) {
        if (!Cluster.lacksPosition(e)) {
          throw e;
        }
      }
    }
    hold.take(cluster, status.getClusterId(), repository.target());
  }

  /** A chain begins with its first snapshot, even if its writer did not get to upload a part. */
  private static Optional<Extent> headOf(Timeline timeline) {
    var first =
        timeline.snapshots().reversed().stream()
            .findFirst()
            .flatMap(timeline::digestOf)
            .filter(digest -> digest.occasion() == Occasion.FIRST);
    return timeline.head().or(() -> first.map(digest -> Extent.at(digest.mark())));
  }

  /** Returns empty if the timeline has no head, or if the cluster does not continue it. */
  private Optional<Lineage> lineageAtHead(Cluster cluster, Timeline timeline) {
    return headOf(timeline).flatMap(head -> Continuity.check(cluster, hold, timeline, head));
  }

  private ChangeStream streamAfterSnapshot(
      Cluster cluster, long clusterId, Catalog catalog, Optional<Extent> head) throws IOException {
    var saved =
        Upkeep.saveSnapshot(
            cluster,
            repository,
            catalog,
            state,
            head.isPresent() ? Occasion.LATER : Occasion.FIRST);
    var base = saved.snapshot().extent();
    if (head.isPresent()) {
      var text =
          "gap from %s: the cluster no longer had these changes, or was set back"
              .formatted(new Span(head.get().end(), base.end()));
      catalog.add(
          repository.writeGap(
              catalog.id(), new Extent(head.get().through(), base.through(), base.mark()), text));
      state.log(text);
      // The next check reads from the hold on, and must not ask for the lost changes again.
      hold.takeAt(base.through(), cluster, clusterId, repository.target());
    } else {
      // An empty part tells readers and later writers that changes follow this snapshot.
      catalog.add(repository.write(catalog.id(), Kind.PART, _ -> base));
    }
    return streamAfter(base, Continuity.lineageOf(saved.state()), catalog);
  }

  private ChangeStream streamAfter(Extent head, Lineage lineage, Catalog catalog) {
    return new ChangeStream(repository, catalog, hold, watch, head, lineage);
  }
}
