package dev.kelvin.store.catalog;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.console.RevisionSummary;
import dev.kelvin.proto.console.UsageReport;
import dev.kelvin.proto.history.Author;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.scan.AuthorRows;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.JournalRows;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The last revisions that have changed some keys. Before it drops the oldest one, it joins the
 * transactions of a series. So an import or an undo does not hide where it began.
 */
@NullMarked
final class LatestRevisions {
  private static final int MAX_SUMMARIES = 20;

  /** A tenant's import waits for its write rate between two transactions. */
  private static final long MAX_PAUSE_MILLIS = 10_000;

  private record Origin(Optional<Author> author, long timeMillis) {}

  private final DatabaseSource source;
  private final AuthorRows authors;
  private final Map<Long, Origin> origins = new HashMap<>();

  /** By their last revisions. */
  private final TreeMap<Long, RevisionSummary.Builder> summaries = new TreeMap<>();

  private long omittedRevision;

  LatestRevisions(DatabaseSource source, UsageReport before) {
    omittedRevision = before.getOmittedRevision();
    this.source = source;
    authors = new AuthorRows(source);
    before.getRevisionsList().stream()
        .limit(MAX_SUMMARIES)
        .forEach(each -> summaries.put(each.getRevision(), each.toBuilder()));
  }

  void add(ByteString key, Version version) {
    long revision = version.mod();
    // Of compacted revisions, only some versions are left.
    if (revision <= source.compact() || revision <= omittedRevision) {
      return;
    }
    var next = summaries.ceilingEntry(revision);
    var summary = next == null ? null : next.getValue();
    if (summary == null || summary.getFirstRevision() > revision) {
      summary =
          RevisionSummary.newBuilder()
              .setRevision(revision)
              .setFirstRevision(revision)
              .setFirstKey(key);
      summaries.put(revision, summary);
    }
    if (version.deleted()) {
      summary.setDeletions(summary.getDeletions() + 1);
    } else {
      summary.setPuts(summary.getPuts() + 1);
    }
    if (summaries.size() > MAX_SUMMARIES) {
      makeRoom();
    }
  }

  private void makeRoom() {
    RevisionSummary.Builder earlier = null;
    for (var later : summaries.values()) {
      if (earlier != null && areSeries(earlier, later)) {
        later
            .setFirstRevision(earlier.getFirstRevision())
            .setFirstKey(earlier.getFirstKey())
            .setPuts(earlier.getPuts() + later.getPuts())
            .setDeletions(earlier.getDeletions() + later.getDeletions());
        summaries.remove(earlier.getRevision());
        return;
      }
      earlier = later;
    }
    omittedRevision = summaries.firstKey();
    summaries.remove(omittedRevision);
  }

  private boolean areSeries(RevisionSummary.Builder earlier, RevisionSummary.Builder later) {
    if (earlier.getPuts() + earlier.getDeletions() < 2
        || later.getPuts() + later.getDeletions() < 2) {
      return false;
    }
    var end = origin(earlier.getRevision());
    var start = origin(later.getFirstRevision());
    // The last quarter of a second has no time yet.
    return end.author.equals(start.author)
        && (start.timeMillis == 0 || start.timeMillis - end.timeMillis <= MAX_PAUSE_MILLIS);
  }

  private Origin origin(long revision) {
    return origins.computeIfAbsent(
        revision,
        _ -> new Origin(authors.of(revision), new JournalRows(source).timeMillis(revision)));
  }

  /** Adds times and authors. */
  void finish() {
    summaries.headMap(source.compact(), true).clear();
    summaries.forEach(
        (revision, summary) -> {
          summary.setTimeMillis(origin(revision).timeMillis);
          origin(revision).author.ifPresent(summary::setAuthor);
        });
  }

  void addTo(UsageReport.Builder report) {
    summaries.reversed().values().forEach(report::addRevisions);
    report.setOmittedRevision(omittedRevision);
  }
}
