package dev.kelvin.store.catalog;

import dev.kelvin.auth.KeyRanges;
import dev.kelvin.proto.console.Tally;
import dev.kelvin.proto.console.UsageCursor;
import dev.kelvin.proto.console.UsageReport;
import dev.kelvin.store.scan.DatabaseSource;

/**
 * Replaces a child that has nearly all bytes of a report with its own children. They take a count
 * of their own, while the finished report waits in the cursor.
 */
record UsageDescent(DatabaseSource source, KeyRanges readable) {
  private static final double DOMINANT_SHARE = 0.8;

  /** Each one reads most keys again. */
  private static final int MAX_DESCENTS = 3;

  /** Returns a finished report, with a cursor if one of its children is still to be counted. */
  UsageReport begin(UsageReport report, int descents) {
    if (descents >= MAX_DESCENTS || report.getChildrenCount() == 0) {
      return report;
    }
    var largest = report.getChildren(0);
    if (largest.getKeys() < 2
        || largest.getBytes() < DOMINANT_SHARE * report.getTotal().getBytes()) {
      return report;
    }
    var inner =
        UsageReport.newBuilder()
            .setPrefix(UsageStep.commonFolder(source, new Folder(largest.getKey(), readable)))
            .setRecentRevision(report.getRecentRevision());
    return waiting(
        report, UsageCursor.newBuilder().setReport(inner.build().toByteString()), descents);
  }

  /** Goes on after a step within the first child of a report. */
  UsageReport resume(UsageReport report, UsageReport inner, int descents) {
    if (inner.hasNext()) {
      return waiting(report, inner.getNext().toBuilder(), descents);
    }
    var rest = report.toBuilder().removeChildren(0);
    var counted = inner.getTotal();
    rest.setTotal(replace(report.getTotal(), report.getChildren(0), counted));
    long listedBytes =
        inner.getChildrenList().stream().limit(UsageSums.CHILDREN).mapToLong(Tally::getBytes).sum();
    // Many small children of like size say less than their sum.
    if (2 * listedBytes < counted.getBytes()) {
      return ranked(rest.addChildren(counted.toBuilder().setKey(inner.getPrefix())));
    }
    return begin(ranked(rest.addAllChildren(inner.getChildrenList())), descents + 1);
  }

  private static UsageReport waiting(UsageReport report, UsageCursor.Builder next, int descents) {
    next.setOuterReport(report.toByteString()).setDescents(descents);
    return report.toBuilder().setNext(next).build();
  }

  /** Keys may have changed between the two counts of a child. */
  private static Tally.Builder replace(Tally total, Tally old, Tally counted) {
    return Tally.newBuilder()
        .setKeys(total.getKeys() - old.getKeys() + counted.getKeys())
        .setBytes(total.getBytes() - old.getBytes() + counted.getBytes())
        .setVersions(total.getVersions() - old.getVersions() + counted.getVersions())
        .setRecentWrites(
            total.getRecentWrites() - old.getRecentWrites() + counted.getRecentWrites());
  }

  private UsageReport ranked(UsageReport.Builder report) {
    var folder = new Folder(report.getPrefix(), readable);
    return new UsageSums(source, folder, report.build(), Tally.getDefaultInstance()).report();
  }
}
