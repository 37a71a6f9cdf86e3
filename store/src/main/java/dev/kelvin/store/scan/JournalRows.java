package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.util.Timestamps;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.history.TimedVersion;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import dev.kelvin.proto.journal.JournalStateOrBuilder;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.KeyHistories;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.model.UnknownFormatException;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowFormat;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Slice;

/** Reads the journal, the times and the history in one state of a database. */
@NullMarked
public final class JournalRows implements Past {

  static final int RECORD_HEAP_BYTES = 200;

  private final DatabaseSource source;
  private final Meta meta;

  public JournalRows(DatabaseSource source) {
    this.source = source;
    meta = source.meta();
  }

  /** Returns why a journal does not have the records after a position. */
  public static @Nullable ApiError refusal(
      JournalPosition position, JournalStateOrBuilder journal, long revision) {
    if (!Journals.isOn(journal)) {
      return ApiError.OLD_FORMAT;
    }
    if (Journals.isCopy(journal)) {
      return ApiError.MIGRATING;
    }
    if (!Standbys.hasOwnChanges(journal)) {
      return ApiError.STANDBY;
    }
    if (position.getRevision() > revision || position.getSequence() > journal.getSequence()) {
      return ApiError.FUTURE_REVISION;
    }
    if (position.getEvents() < 0) {
      return ApiError.MALFORMED;
    }
    return position.getRevision() < journal.getFirstRevision()
            || position.getSequence() < Journals.heldSequence(journal)
        ? ApiError.CHANGES_GONE
        : null;
  }

  @Override
  public Outcome changes(ChangesRequest request, long nowMillis) {
    return changes(request, nowMillis, Long.MAX_VALUE);
  }

  @Override
  public Optional<Outcome> changesWhileOpen(ChangesRequest request, long nowMillis) {
    if (refusal(request.getAfter(), meta.journal(), meta.revision()) != null) {
      return Optional.empty();
    }
    return LongStream.rangeClosed(
            request.getAfter().getSequence() + 1, meta.journal().getSequence())
        .mapToObj(
            sequence ->
                parse(
                    JournalRecord.parser(),
                    source.get(RowFormat.numbered(RowFormat.JOURNAL, sequence))))
        .filter(entry -> entry.getUserChange().hasEnable() || entry.getUserChange().hasDisable())
        .findFirst()
        .filter(entry -> entry.getUserChange().hasEnable())
        .map(entry -> changes(request, nowMillis, entry.getSequence()));
  }

  /** As far as the response tells, the cluster has ended with the last of these records. */
  private Outcome changes(ChangesRequest request, long nowMillis, long lastSequence) {
    var after = request.getAfter();
    var refusal =
        request.getClusterId() == meta.timelineId()
            ? refusal(after, meta.journal(), meta.revision())
            : ApiError.OTHER_CLUSTER;
    if (refusal == null
        && after.getRevision() < GarbageCollector.begun(source.get(GarbageCollector.ROW))) {
      refusal = ApiError.CHANGES_GONE;
    }
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    var page = new JournalPage(source, after, lastSequence).read();
    var now = meta.status().getNow().toBuilder().setTimeMillis(nowMillis);
    if (page.getThrough().getSequence() == lastSequence) {
      now.setPosition(page.getThrough());
    }
    return new Outcome.Done(
        page.setRole(meta.journal().getStandby().getRole()).setNow(now).build());
  }

  @Override
  public KeyHistories keys(ByteString rangeEnd) {
    return new KeyHistoryRows(source, rangeEnd);
  }

  @Override
  public Outcome revisionAt(long timeMillis) {
    if (!Journals.isOn(meta.journal())) {
      return new Outcome.Failed(ApiError.OLD_FORMAT);
    }
    Mark found = null;
    // An undo that has stopped is continued with its time.
    long first = Math.max(0, Math.min(meta.compact(), Journals.undoRevision(meta.journal())));
    for (long low = first, high = meta.revision(); low <= high; ) {
      long middle = (low + high) >>> 1;
      var mark = markFrom(middle);
      if (mark != null && mark.getTimeMillis() <= timeMillis) {
        found = mark;
        low = mark.getPosition().getRevision() + 1;
      } else {
        high = middle - 1;
      }
    }
    if (found != null) {
      return new Outcome.Done(found);
    }
    var oldest = markFrom(first);
    return new Outcome.Failed(
        new ApiError(
            ApiError.COMPACTED.code(),
            oldest == null
                ? "kelvin: this cluster has noted no time yet; give a revision"
                : "kelvin: the times of this cluster go back to %s (revision %d); earlier ones need a backup"
                    .formatted(
                        Timestamps.toString(Timestamps.fromMillis(oldest.getTimeMillis())),
                        oldest.getPosition().getRevision())));
  }

  /** Returns the first mark that includes a revision. */
  private @Nullable Mark markFrom(long revision) {
    try (var rows = new RowIterator(source, RowFormat.after(RowFormat.TIME), true)) {
      rows.iterator.seek(RowFormat.numbered(RowFormat.TIME, revision));
      RowIterator.check(rows.iterator);
      return rows.iterator.isValid() ? parse(Mark.parser(), rows.iterator.value()) : null;
    }
  }

  @Override
  public Outcome versions(VersionsRequest request) {
    var response =
        VersionsResponse.newBuilder()
            .setCompactRevision(Math.max(0, meta.compact()))
            .setAuthors(Journals.hasAuthors(meta.journal()));
    var authors = new AuthorRows(source);
    long last =
        request.getBeforeRevision() > 0
            ? Math.min(request.getBeforeRevision() - 1, meta.revision())
            : meta.revision();
    var prefix = RowFormat.historyPrefix(request.getKey());
    try (var bound = new Slice(prefix);
        var options = new ReadOptions(source.options()).setIterateLowerBound(bound);
        var rows = source.db().newIterator(options)) {
      long bytes = 0;
      rows.seekForPrev(RowFormat.history(prefix, last, -1));
      // Of the compacted versions, only the newest can still be read.
      for (long newer = last + 1; rows.isValid() && newer > meta.compact(); rows.prev()) {
        var version = RowFormat.historyVersion(rows.key(), rows.value());
        if (version.deleted() && version.mod() < meta.compact()) {
          break;
        }
        boolean enough =
            request.getLimit() > 0 && response.getVersionsCount() >= request.getLimit();
        if ((enough || bytes >= PAGE_BYTES) && version.mod() < newer) {
          response.setMore(true);
          break;
        }
        var kv = source.withValue(version).toKeyValue(request.getKey());
        var timed = TimedVersion.newBuilder().setKv(kv).setTimeMillis(timeMillis(version.mod()));
        authors.of(version.mod()).ifPresent(timed::setAuthor);
        response.addVersions(timed);
        bytes += RECORD_HEAP_BYTES + kv.getSerializedSize() + timed.getAuthor().getSerializedSize();
        newer = version.mod();
      }
      RowIterator.check(rows);
    }
    return new Outcome.Done(response.build());
  }

  @Override
  public Outcome events(EventsRequest request) {
    long after = request.getAfterRevision();
    return meta.skips().contains(after) || (request.getByKey() && after < meta.compact())
        ? new Outcome.Failed(ApiError.COMPACTED)
        : new Outcome.Done(new EventPage(source, this::timeMillis, request).read());
  }

  /** Returns the time of the first mark after a revision; 0 if it is not known. */
  public long timeMillis(long revision) {
    var mark =
        revision > meta.journal().getFirstRevision() && revision >= meta.compact()
            ? markFrom(revision)
            : null;
    return mark == null ? 0 : mark.getTimeMillis();
  }

  static <M> M parse(Parser<M> parser, byte[] row) {
    try {
      return parser.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new UnknownFormatException("a row of the journal is damaged");
    }
  }
}
