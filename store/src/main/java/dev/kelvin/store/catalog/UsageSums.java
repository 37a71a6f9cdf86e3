package dev.kelvin.store.catalog;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.console.RevisionSummary;
import dev.kelvin.proto.console.Tally;
import dev.kelvin.proto.console.UsageCursor;
import dev.kelvin.proto.console.UsageReport;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.AuthorRows;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.JournalRows;
import java.util.List;
import java.util.TreeMap;

/**
 * Adds keys and their versions to a report. The keys come in their order. Its memory does not
 * depend on their number.
 */
final class UsageSums {
  static final int CHILDREN = 30;
  private static final int LARGEST_KEYS = 20;
  private static final int REVISIONS = 20;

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
  private final TreeMap<Long, RevisionSummary.Builder> revisions = new TreeMap<>();

  /** The current key, cut. */
  private ByteString name = ByteString.EMPTY;

  /**
   * @param child the last one of the step before, which can have more keys
   */
  UsageSums(Folder folder, UsageReport before, Tally child) {
    this.folder = folder;
    this.before = before;
    this.child = child.toBuilder();
    total = before.getTotal().toBuilder();
    before.getChildrenList().forEach(this::rank);
    before.getLargestKeysList().forEach(largestKeys::offer);
    before.getRevisionsList().stream()
        .limit(REVISIONS)
        .forEach(each -> revisions.put(each.getRevision(), each.toBuilder()));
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
    if (revisions.size() == REVISIONS && version.mod() < revisions.firstKey()) {
      return;
    }
    var summary =
        revisions.computeIfAbsent(
            version.mod(), mod -> RevisionSummary.newBuilder().setRevision(mod).setFirstKey(name));
    if (version.deleted()) {
      summary.setDeletions(summary.getDeletions() + 1);
    } else {
      summary.setPuts(summary.getPuts() + 1);
    }
    if (revisions.size() > REVISIONS) {
      revisions.pollFirstEntry();
    }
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

  UsageReport finish(DatabaseSource source) {
    rank(child.build());
    // Of compacted revisions, only some versions are left.
    revisions.headMap(source.compact(), true).clear();
    var times = new JournalRows(source);
    var authors = new AuthorRows(source);
    revisions.forEach(
        (revision, summary) -> {
          summary.setTimeMillis(times.timeMillis(revision));
          authors.of(revision).ifPresent(summary::setAuthor);
        });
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
    revisions.reversed().values().forEach(report::addRevisions);
    return report.build();
  }
}
