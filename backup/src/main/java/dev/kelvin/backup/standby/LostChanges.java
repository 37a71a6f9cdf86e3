package dev.kelvin.backup.standby;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import com.google.common.collect.Iterables;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.primary.Succession;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.restore.Chain;
import dev.kelvin.backup.restore.MismatchException;
import dev.kelvin.client.Client;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.Lineage;
import dev.kelvin.proto.standby.Origin;
import dev.kelvin.request.Administration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Names what clients have changed in a replaced primary after its successor has left its timeline.
 * The backup has the first of these changes, and the cluster the rest.
 */
@NullMarked
final class LostChanges {
  private static final int MOST_NAMED = 10;

  private final Map<String, Set<String>> names = new TreeMap<>();
  private JournalPosition position;

  private LostChanges(JournalPosition after) {
    position = after;
  }

  /** Returns empty if there were only marks and compactions. */
  static Optional<String> after(
      Origin origin, Standing cluster, Repository repository, Client client) throws IOException {
    var start = Succession.positionOf(origin);
    var changes = new LostChanges(start);
    var parts = new ArrayList<String>();
    long first = origin.getRevision() + 1;
    long last = cluster.position().getRevision();
    if (last >= first) {
      parts.add(
          last == first ? "revision " + last : "the revisions %d to %d".formatted(first, last));
    }
    boolean whole = changes.read(cluster, repository, client);
    changes.names.forEach((kind, some) -> parts.add("changes of the " + kind + " " + list(some)));
    if (!whole) {
      parts.add("changes of keys, users, tenants or leases that can no longer be listed");
    }
    return Optional.of(String.join(", and ", parts)).filter(text -> !text.isEmpty());
  }

  private static String list(Set<String> some) {
    return String.join(", ", Iterables.limit(some, MOST_NAMED))
        + (some.size() > MOST_NAMED ? " and others" : "");
  }

  /** Returns whether it has found all records. */
  private boolean read(Standing cluster, Repository repository, Client client) throws IOException {
    var end = cluster.position();
    var timeline = repository.timeline(cluster.timeline());
    // After a gap, the cluster can have another history than the one that its successor has.
    if (timeline.objects().stream()
        .anyMatch(
            object ->
                object.kind() == BackupObject.Kind.GAP
                    && isBefore(position, object.extent().through()))) {
      return false;
    }
    try {
      new Chain(repository, timeline)
          .read(position, Lineage.getDefaultInstance(), page -> add(page, end));
      var request = ChangesRequest.newBuilder().setClusterId(cluster.timelineId());
      while (position.getSequence() < end.getSequence()) {
        var page = client.call(HistoryMethods.CHANGES, request.setAfter(position).build());
        if (page.getThrough().equals(position)) {
          return false;
        }
        add(page, end);
      }
      return true;
    } catch (MismatchException e) {
      return false;
    } catch (ServerException e) {
      if (ApiError.CHANGES_GONE.text().equals(e.getMessage())) {
        return false;
      }
      throw e;
    }
  }

  /** Returns whether more records can follow. */
  private boolean add(ChangesResponse page, JournalPosition end) {
    page.getRecordsList().stream()
        .filter(entry -> entry.getSequence() > position.getSequence())
        .filter(entry -> entry.getSequence() <= end.getSequence())
        .forEach(this::add);
    position = page.getThrough();
    return position.getSequence() < end.getSequence();
  }

  private void add(JournalRecord entry) {
    switch (entry.getChangeCase()) {
      case GRANT -> add("leases", Long.toHexString(entry.getGrant().getLease()));
      case ENDED_LEASE -> add("leases", Long.toHexString(entry.getEndedLease()));
      case USER_CHANGE -> {
        var named = Administration.names(entry.getUserChange());
        add(
            "users and roles",
            named.getOrDefault("user", named.getOrDefault("role", "as a whole")));
      }
      case TENANT_CHANGE -> add("tenants", Administration.tenant(entry.getTenantChange()));
      default -> {}
    }
  }

  private void add(String kind, String name) {
    var some = names.computeIfAbsent(kind, _ -> new LinkedHashSet<>());
    if (some.size() <= MOST_NAMED) {
      some.add(name);
    }
  }
}
