package dev.kelvin.store.catalog;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.console.ChangedRequest;
import dev.kelvin.proto.console.ChangedResponse;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.LeasePage;
import dev.kelvin.proto.console.LeasePageRequest;
import dev.kelvin.proto.console.RevisionSummary;
import dev.kelvin.proto.console.UsageReport;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.AuthorRows;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.JournalRows;
import dev.kelvin.store.scan.LeaseRows;
import dev.kelvin.store.scan.RowIterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Lists what one state of a database has. */
public final class CatalogRows implements Catalog {
  private static final int LEASES = 25;
  private static final int LEASE_KEYS = 5;
  private static final int MAX_SEARCH_BYTES = 256;
  private static final int MAX_QUESTIONS = 1000;

  /** More than the 130 names of a report take. Its objects can be many times as large. */
  private static final int MAX_REPORT_BYTES = 160 << 10;

  private static final Outcome BAD_CURSOR =
      invalid("from must be the field next of the response before");

  private final DatabaseSource source;

  public CatalogRows(DatabaseSource source) {
    this.source = source;
  }

  private static Outcome invalid(String reason) {
    return new Outcome.Failed(ApiError.invalidArgument(reason));
  }

  @Override
  public Outcome folder(FolderRequest request, KeyRanges readable, KeyRanges permitted) {
    var writable = Journals.takesWrites(source.meta().journal()) ? permitted : KeyRanges.NONE;
    var refusal = Ranges.refusal(source, request.getRevision());
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    if (request.getSearch().size() > MAX_SEARCH_BYTES) {
      return invalid(
          "the text to search for must not be longer than " + MAX_SEARCH_BYTES + " bytes");
    }
    var prefix = request.getPrefix();
    var end = new KeyPrefix(prefix).end();
    return new Outcome.Done(
        new FolderPage(source, request, readable)
            .read()
            .setPrefixWritable(writable.contains(prefix, end))
            .setPartlyWritable(new Folder(prefix, writable).spanFrom(prefix) != null)
            .setPrefixReadable(readable.contains(prefix, end))
            .setKeyWritable(writable.contains(prefix))
            .build());
  }

  @Override
  public Outcome changed(ChangedRequest request, KeyRanges readable) {
    if (request.getQuestionsCount() > MAX_QUESTIONS) {
      return invalid("a request must not have more than " + MAX_QUESTIONS + " questions");
    }
    var response = ChangedResponse.newBuilder();
    for (var question : request.getQuestionsList()) {
      long revision = Math.max(1, question.getAfterRevision());
      var refusal = Ranges.refusal(source, revision);
      if (refusal != null) {
        return new Outcome.Failed(refusal);
      }
      var key = question.getKey();
      long change = readable.contains(key) ? firstChangeAfter(key, revision) : 0;
      if (change != 0) {
        response.addKeys(key).addRevisions(change);
      }
    }
    return new Outcome.Done(response.build());
  }

  /** Returns its revision, or 0. */
  private long firstChangeAfter(ByteString key, long revision) {
    var prefix = RowFormat.historyPrefix(key);
    var end = RowFormat.history(prefix, source.revision() + 1, 0);
    try (var rows = new RowIterator(source, end, true)) {
      rows.iterator.seek(RowFormat.history(prefix, revision + 1, 0));
      RowIterator.check(rows.iterator);
      return rows.iterator.isValid()
          ? RowFormat.historyVersion(rows.iterator.key(), rows.iterator.value()).mod()
          : 0;
    }
  }

  @Override
  public Outcome usage(
      UsageRequest request, KeyRanges readable, long firstRevision, long nowMillis) {
    var cursor = request.getFrom();
    if (request.getPrefix().size() > Folder.NAME_BYTES) {
      return invalid("the prefix must not be longer than " + Folder.NAME_BYTES + " bytes");
    }
    if (Math.max(cursor.getReport().size(), cursor.getOuterReport().size()) > MAX_REPORT_BYTES) {
      return BAD_CURSOR;
    }
    try {
      var parser = DiscardUnknownFieldsParser.wrap(UsageReport.parser());
      var before =
          request.hasFrom()
              ? parser.parseFrom(cursor.getReport())
              : emptyReport(request, readable, firstRevision, nowMillis);
      var report = new UsageStep(source, readable, firstRevision, before, cursor).run();
      var descent = new UsageDescent(source, readable);
      var outer = parser.parseFrom(cursor.getOuterReport());
      if (outer.getChildrenCount() > 0) {
        return new Outcome.Done(descent.resume(outer, report, cursor.getDescents()));
      }
      return new Outcome.Done(
          request.getDescend() && !report.hasNext() ? descent.begin(report, 0) : report);
    } catch (InvalidProtocolBufferException e) {
      return BAD_CURSOR;
    }
  }

  private UsageReport emptyReport(
      UsageRequest request, KeyRanges readable, long firstRevision, long nowMillis) {
    var report =
        UsageReport.newBuilder()
            .setPrefix(
                firstRevision > source.compact() && firstRevision > 0
                    ? request.getPrefix()
                    : UsageStep.commonFolder(source, new Folder(request.getPrefix(), readable)));
    long recentMillis = TimeUnit.SECONDS.toMillis(request.getRecentSeconds());
    if (recentMillis > 0
        && new JournalRows(source).revisionAt(nowMillis - recentMillis)
            instanceof Outcome.Done(Mark mark)) {
      return report.setRecentRevision(mark.getPosition().getRevision()).build();
    }
    return report.setRecentRevision(Math.max(0, source.compact())).setWholeHistory(true).build();
  }

  /**
   * It does not pause among the leases of others, because the next page would begin with such an
   * ID.
   */
  @Override
  public Outcome leases(
      LeasePageRequest request, KeyRanges readable, KeyRanges writable, String tenant) {
    var page = LeasePage.newBuilder();
    var attached = new LeaseRows(source);
    boolean takesWrites = Journals.takesWrites(source.meta().journal());
    boolean all = readable.equals(KeyRanges.ALL);
    try (var rows = new RowIterator(source, RowFormat.after(RowFormat.LEASE), all)) {
      for (rows.iterator.seek(RowFormat.lease(request.getFrom()));
          rows.iterator.isValid();
          rows.iterator.next()) {
        var lease = RowFormat.lease(rows.iterator.key(), rows.iterator.value());
        if (request.getSingle() && lease.id() != request.getFrom()) {
          break;
        }
        if (!all && !attached.areWithin(lease.id(), readable)) {
          continue;
        }
        var keys = attached.firstKeys(lease.id(), LEASE_KEYS + 1);
        if (!all && keys.isEmpty() && (tenant.isEmpty() || !tenant.equals(lease.tenant()))) {
          continue;
        }
        if (page.getLeasesCount() == LEASES) {
          page.setNext(lease.id());
          break;
        }
        page.addLeasesBuilder()
            .setId(lease.id())
            .setTtlSeconds(lease.ttl())
            .setRevocable(
                takesWrites
                    && (writable.equals(KeyRanges.ALL) || attached.areWithin(lease.id(), writable)))
            .setMoreKeys(keys.size() > LEASE_KEYS)
            .addAllKeys(keys.stream().limit(LEASE_KEYS).map(Folder::name).toList());
      }
      RowIterator.check(rows.iterator);
    }
    if (request.getSingle() && page.getLeasesCount() == 0) {
      expiry(request.getFrom(), readable).ifPresent(page::setExpiry);
    }
    return new Outcome.Done(page.build());
  }

  /** As in the history of keys, whoever may read one of its keys learns why a lease has expired. */
  private Optional<RevisionSummary> expiry(long lease, KeyRanges readable) {
    long revision = new AuthorRows(source).revisionOfExpiry(lease);
    var request =
        EventsRequest.newBuilder()
            .setRangeEnd(KeyPrefix.ZERO)
            .setAfterRevision(revision - 1)
            .setThroughRevision(revision);
    if (revision == 0
        || !(new JournalRows(source).events(request.build())
            instanceof Outcome.Done(EventsResponse page))) {
      return Optional.empty();
    }
    return page.getEventsList().stream()
        .filter(event -> readable.contains(event.getKv().getKey()))
        .findFirst()
        .map(
            event ->
                RevisionSummary.newBuilder()
                    .setRevision(revision)
                    .setTimeMillis(event.getTimeMillis())
                    .setFirstKey(Folder.name(event.getKv().getKey()))
                    .setAuthor(event.getAuthor())
                    .build());
  }
}
