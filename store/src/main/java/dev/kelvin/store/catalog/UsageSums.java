package dev.kelvin.store.catalog;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.console.Tally;
import dev.kelvin.proto.console.UsageCursor;
import dev.kelvin.proto.console.UsageReport;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.DatabaseSource;
import java.util.List;

/**
 * Adds keys and their versions to a report. The keys come in their order. Its memory does not
 * depend on their number.
 */
final class UsageSums {
  static final int CHILDREN = 30;
  private static final int LARGEST_KEYS = 20;

  private final Folder folder;
  private final UsageReport before;
  private final Tally.Builder total;
  private final Tally.Builder child;
  private final List<Ranking> children =
      List.of(
          new Ranking(CHILDREN, Tally::getBytes),
          new Ranking(CHILDREN, Tally::getVersions),
          new Ranking(CHILDREN, Tally::getRecentWrites));
  private final Ranking largestKeys = new Ranking(LARGEST_KEYS, Tally::getBytes);
  private final LatestRevisions revisions;

  /** The current key, cut. */
  private ByteString name = ByteString.EMPTY;

  /**
   * @param child the last one of the step before, which can have more keys
   */
  UsageSums(DatabaseSource source, Folder folder, UsageReport before, Tally child) {
    this.folder = folder;
    this.before = before;
    this.child = child.toBuilder();
    total = before.getTotal().toBuilder();
    before.getChildrenList().forEach(this::rank);
    before.getLargestKeysList().forEach(largestKeys::offer);
    revisions = new LatestRevisions(source, before);
  }

  private void rank(Tally tally) {
    children.forEach(ranking -> ranking.offer(tally));
  }

  void begin(ByteString key) {
    name = Folder.name(key);
    var next = folder.group(name);
    if (!next.equals(child.getKey())) {
      rank(child.build());
      child.clear().setKey(next);
    }
  }

  /** Counts the current key as one that exists. */
  void addKey(long bytes) {
    largestKeys.offer(Tally.newBuilder().setKey(name).setBytes(bytes).build());
    for (var sum : List.of(total, child)) {
      sum.setKeys(sum.getKeys() + 1).setBytes(sum.getBytes() + bytes);
    }
  }

  void addVersion(Version version) {
    int recent = version.mod() > before.getRecentRevision() ? 1 : 0;
    for (var sum : List.of(total, child)) {
      sum.setVersions(sum.getVersions() + 1).setRecentWrites(sum.getRecentWrites() + recent);
    }
    revisions.add(name, version);
  }

  /** Ends a step before a version. */
  UsageReport pause(ByteString key, long revision) {
    var report = report();
    var next =
        UsageCursor.newBuilder()
            .setKey(key)
            .setRevision(revision)
            .setChild(child)
            .setReport(report.toByteString());
    return report.toBuilder().setNext(next).build();
  }

  UsageReport finish() {
    rank(child.build());
    revisions.finish();
    return report();
  }

  UsageReport report() {
    var order = Ranking.order(Tally::getBytes);
    var report =
        before.toBuilder().setTotal(total).clearChildren().clearLargestKeys().clearRevisions();
    children.stream()
        .flatMap(Ranking::tallies)
        .distinct()
        .sorted(order)
        .forEach(report::addChildren);
    largestKeys.tallies().sorted(order).forEach(report::addLargestKeys);
    revisions.addTo(report);
    return report.build();
  }
}
