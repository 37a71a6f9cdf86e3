package dev.kelvin.store;

import dev.kelvin.proto.care.HoldStatus;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.store.model.Standbys;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What a member keeps for backups, for its status and its metrics.
 *
 * @param expired the holds of backups that have stopped
 * @param destinations by the name of a hold
 * @param suspended whether it has holds, and no room for the compacted events that they ask for
 */
@NullMarked
public record HoldReport(
    List<HoldStatus> holds,
    List<HoldStatus> expired,
    Map<String, String> destinations,
    boolean suspended) {
  /** Reads only memory. */
  public static HoldReport of(Reader store, long nowMillis) {
    // In this order, a hold that has just moved on does not look broken.
    long removed = store.physicallyCompacted();
    var journal = store.journal();
    long revision = store.revision();
    Function<HoldRequest, HoldStatus> status =
        hold -> {
          var position = hold.getPosition();
          return HoldStatus.newBuilder()
              .setName(hold.getName())
              .setRevision(position.getRevision())
              .setSequence(position.getSequence())
              .setLagRevisions(revision - position.getRevision())
              .setLagRecords(journal.getSequence() - position.getSequence())
              .setAgeMillis(Math.max(0, nowMillis - hold.getTimeMillis()))
              .setBroken(position.getRevision() < removed)
              .build();
        };
    var holds =
        journal.getHoldsList().stream()
            .filter(hold -> !hold.getName().equals(Standbys.HOLD))
            .sorted(Comparator.comparing(HoldRequest::getName))
            .map(status)
            .toList();
    return new HoldReport(
        holds,
        journal.getExpiredHoldsList().stream().map(status).toList(),
        Stream.concat(journal.getHoldsList().stream(), journal.getExpiredHoldsList().stream())
            .collect(
                Collectors.toMap(
                    HoldRequest::getName, HoldRequest::getDestination, (current, _) -> current)),
        !holds.isEmpty() && !store.holdsHistory());
  }
}
