package dev.kelvin.backup.writer;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Span;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out which cluster answers and what it allows, begins its timeline, and copies its changes.
 */
@NullMarked
final class Follower {
  private static final long CLOCK_SKEW_MILLIS = 1_000;

  private final Repository repository;
  private final WriterState state;
  private final Hold hold;
  private final boolean continuous;
  private Optional<ChangeStream> stream = Optional.empty();

  Follower(Repository repository, WriterState state, Hold hold, boolean continuous) {
    this.repository = repository;
    this.state = state;
    this.hold = hold;
    this.continuous = continuous;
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
      if (current.isPresent()) {
        catchUp(cluster, current.get(), last);
      }
      stream = current;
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
    var known = state.catalog().filter(catalog -> catalog.id().equals(id));
    var catalog = known.orElseGet(() -> new Catalog(repository, id));
    var advice = Cluster.formatAdvice(status).filter(_ -> continuous);
    if (continuous && advice.isEmpty()) {
      long clusterId = status.getClusterId();
      return Optional.of(
          new ChangeStream(repository, catalog, clusterId, resume(cluster, clusterId, catalog)));
    }
    hold.drop();
    if (known.isEmpty() && list(cluster, catalog).snapshots().isEmpty()) {
      saveSnapshot(cluster, catalog);
    }
    var mode =
        advice
            .map(text -> new Condition(Reason.OLD_CLUSTER_FORMAT, text))
            .orElseGet(() -> running("snapshots", catalog));
    state.enter(mode, Optional.of(catalog), Optional.empty());
    return Optional.empty();
  }

  private static Timeline list(Cluster cluster, Catalog catalog) throws IOException {
    var timeline = catalog.refresh();
    cluster.requireNotBehind(timeline);
    return timeline;
  }

  /** Returns the stretch after which the cluster has all changes. */
  private Extent resume(Cluster cluster, long clusterId, Catalog catalog) throws IOException {
    var head = list(cluster, catalog).head();
    var held = hold.take(cluster, clusterId, repository.target());
    if (head.isPresent() && continues(cluster, clusterId, held, head.get())) {
      return head.get();
    }
    var base = saveSnapshot(cluster, catalog);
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
    return base;
  }

  /**
   * Whether the cluster has the changes after the head, and the same history before it. One that
   * was set back has an old hold, and has passed the positions since then a second time, and later.
   */
  private static boolean continues(
      Cluster cluster, long clusterId, JournalPosition held, Extent head) {
    try {
      for (var at = held; isBefore(at, head.through()); ) {
        var page = cluster.changes(clusterId, at);
        if (page.getThrough().equals(at)
            || page.getRecordsList().stream().anyMatch(entry -> contradicts(entry, head))) {
          return false;
        }
        at = page.getThrough();
      }
      cluster.changes(clusterId, head.through());
      return true;
    } catch (ServerException e) {
      if (Cluster.says(e, ApiError.CHANGES_GONE)) {
        return false;
      }
      throw e;
    }
  }

  private static boolean contradicts(JournalRecord entry, Extent head) {
    if (entry.hasEvent()) {
      return false;
    }
    var end = head.through();
    if (entry.getSequence() > end.getSequence()) {
      return entry.getRevision() < end.getRevision();
    }
    return entry.getRevision() > end.getRevision()
        || entry.getMark().getTimeMillis() > head.mark().getTimeMillis() + CLOCK_SKEW_MILLIS;
  }

  private Extent saveSnapshot(Cluster cluster, Catalog catalog) throws IOException {
    return Upkeep.saveSnapshot(cluster, repository, catalog, state);
  }
}
