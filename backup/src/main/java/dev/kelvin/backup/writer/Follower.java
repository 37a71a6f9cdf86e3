package dev.kelvin.backup.writer;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.repository.DigestObject.Occasion;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Span;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.HistoryStatus;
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
  private Optional<ChangeStream> stream = Optional.empty();

  /** The timeline that has its first snapshot, if the writer takes only snapshots. */
  private String begunId = "";

  Follower(Repository repository, WriterState state, Hold hold, Policy policy, TargetWatch watch) {
    this.repository = repository;
    this.state = state;
    this.hold = hold;
    this.policy = policy;
    this.watch = watch;
  }

  /**
   * @param last whether the writer ends after this step
   */
  void step(Cluster cluster, boolean last) throws IOException {
    var current = stream;
    // After any failure, the target says where to go on: another writer may have got further.
    stream = Optional.empty();
    try {
      if (current.isEmpty()) {
        hold.stay();
        current = connect(cluster);
      }
      var catalog = state.catalog();
      if (catalog.isPresent()) {
        watch.lookIfDue(catalog.get());
      }
      if (current.isPresent()) {
        catchUp(cluster, current.get(), last);
      }
      stream = current;
    } catch (ChangeStream.OtherProcessException e) {
      step(cluster, last);
    } catch (ServerException e) {
      if (Cluster.says(e, ApiError.MIGRATING)) {
        hold.drop();
        state.enter(
            new Condition(
                Reason.MIGRATING,
                "the cluster follows an etcd; the backup begins after the cutover"),
            Optional.empty(),
            Optional.empty());
      } else if (current.isEmpty()
          || !(Cluster.says(e, ApiError.CHANGES_GONE) || Cluster.says(e, ApiError.OTHER_CLUSTER))) {
        throw e;
      }
    }
  }

  private void catchUp(Cluster cluster, ChangeStream changes, boolean last) throws IOException {
    var running = running("snapshots and changes", changes.catalog());
    boolean caughtUp;
    do {
      caughtUp = changes.copy(cluster, last);
      hold.moveTo(changes.position());
      state.enter(running, Optional.of(changes.catalog()), Optional.of(changes.completeAt()));
      state.succeeded(WriterState.Task.CHANGES);
    } while (!caughtUp);
  }

  private Condition running(String what, Catalog catalog) {
    return new Condition(
        Reason.RUNNING,
        "writing " + what + " of timeline " + catalog.id() + " to " + repository.target().url());
  }

  /** Returns empty if only snapshots are written. */
  private Optional<ChangeStream> connect(Cluster cluster) throws IOException {
    var status = cluster.status();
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
    var advice = Cluster.formatAdvice(status).filter(_ -> policy.continuous());
    if (policy.continuous() && advice.isEmpty()) {
      var changes = resume(cluster, status, catalog, prepare(cluster, catalog));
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
        advice
            .map(text -> new Condition(Reason.OLD_CLUSTER_FORMAT, text))
            .orElseGet(() -> running("snapshots", catalog));
    state.enter(mode, Optional.of(catalog), Optional.empty());
    return Optional.empty();
  }

  private Timeline prepare(Cluster cluster, Catalog catalog) throws IOException {
    var timeline = catalog.refresh();
    cluster.requireNotBehind(timeline);
    watch.chooseRecipients();
    return timeline;
  }

  /** Goes on after the timeline's last changes if the cluster can, and else after a snapshot. */
  private ChangeStream resume(
      Cluster cluster, HistoryStatus status, Catalog catalog, Timeline timeline)
      throws IOException {
    long clusterId = status.getClusterId();
    var target = repository.target();
    var head = timeline.head();
    var held = hold.take(cluster, clusterId, target);
    var lineage = head.flatMap(last -> Continuity.check(cluster, status, held, timeline, last));
    // The writer of the original would move a shared hold beyond what this copy has.
    boolean copied = target.separateFromOriginal();
    if (lineage.isPresent()) {
      if (copied) {
        hold.takeAt(head.get().through(), cluster, clusterId, target);
      }
      return new ChangeStream(repository, catalog, head.get(), lineage.get());
    }
    if (copied) {
      hold.take(cluster, clusterId, target);
    }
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
    } else {
      // An empty part tells readers and later writers that changes follow this snapshot.
      catalog.add(repository.write(catalog.id(), Kind.PART, _ -> base));
    }
    return new ChangeStream(repository, catalog, base, Continuity.lineageOf(saved.state()));
  }
}
