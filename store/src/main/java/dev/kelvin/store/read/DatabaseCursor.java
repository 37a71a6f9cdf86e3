package dev.kelvin.store.read;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.Source;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The {@link RangeCursor} over the rows of a database. */
@NullMarked
public final class DatabaseCursor implements RangeCursor {
  private static final int KVS = RangeResponse.KVS_FIELD_NUMBER;

  /** A step ends after so many bytes, because old rows tell their length only with their values. */
  private static final int STEP_BYTES = 32 << 20;

  /**
   * The least that {@link #length} counts for a key on average. The objects of a key take some 200
   * bytes, so a limit for the length would otherwise let very short keys fill the heap.
   */
  private static final int MIN_KEY_BYTES = 48;

  private final CachedDatabase database;
  private final DatabaseSource source;
  private final RangeRequest request;
  private final StoreMeter meter;
  private final Consumer<StoreException> failed;
  private final @Nullable ApiError refusal;
  private final RangeResponse.Builder frame;
  private final long limit;

  /** Size at which a page ends; 0 if all of the range is read. */
  private final long pageBytes;

  private RangeRows rows;

  /** The keys of a short response; null if they are only measured. */
  private @Nullable KeyValues kept;

  /** Keys of the response that were found, and that {@link #next} has not returned. */
  private long keys;

  private long bytes;
  private int largestBytes;
  private boolean closed;

  /**
   * The caller must have acquired the database.
   *
   * @param pageBytes as in {@link dev.kelvin.store.Reader#cursor}
   * @param failed gets the exception with which a read fails, for example because of a damaged file
   */
  public DatabaseCursor(
      CachedDatabase database,
      RangeRequest request,
      long pageBytes,
      StoreMeter meter,
      Consumer<StoreException> failed) {
    this.database = database;
    this.request = request;
    this.pageBytes = pageBytes;
    this.meter = meter;
    this.failed = failed;
    source = DatabaseSource.ranges(database);
    refusal = Ranges.refusal(source, request.getRevision());
    frame =
        RangeResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(source.revision()));
    limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    rows =
        rows(
            source,
            pageBytes == 0 ? request : Ranges.unsorted(request).toBuilder().clearLimit().build());
    kept = new KeyValues(source, request);
    database.add(this);
  }

  private static RangeRows rows(Source source, RangeRequest request) {
    return new RangeRows(
        source, request, request.getRevision() > 0 ? request.getRevision() : source.revision());
  }

  @Override
  public Progress step(int stepKeys) {
    boolean complete = refusal != null || use(() -> advance(stepKeys, Long.MAX_VALUE));
    long heldBytes =
        kept == null
            ? RangeRows.held(request)
            : bytes + keys * KeyValues.KEY_OBJECT_BYTES + rows.heldBytes();
    return new Progress(complete, kept == null, bytes, largestBytes, heldBytes);
  }

  /**
   * As {@link dev.kelvin.store.Reader#length}, instead of the steps. The keys beyond the limit are
   * not counted.
   */
  public long length(long maxBytes, Effort effort) {
    onlyMeasure();
    while (true) {
      boolean complete = refusal != null || use(() -> advance(effort.stepKeys, limit));
      long length = Math.max(bytes, keys * MIN_KEY_BYTES);
      if (complete || length > maxBytes) {
        return length;
      }
      if (effort != Effort.LONG) {
        return -1;
      }
    }
  }

  /** Returns whether the response is complete, or has the wanted number of keys. */
  private boolean advance(int stepKeys, long wantedKeys) {
    rows.pauseAfter(stepKeys);
    long endBytes = bytes + STEP_BYTES;
    while (bytes < endBytes && keys < wantedKeys) {
      var row = rows.next();
      if (rows.paused()) {
        return false;
      }
      if (row == null) {
        finish();
        return true;
      }
      if (pageBytes > 0 && (bytes >= pageBytes || keys == limit)) {
        frame.setMore(true).addKvs(KeyValue.newBuilder().setKey(row.key()));
        return true;
      }
      int size =
          KeyValues.fieldSize(
              KVS, kept == null ? KeyValues.size(source, request, row) : kept.add(row));
      keys++;
      bytes += size;
      largestBytes = Math.max(largestBytes, size);
      if (kept != null && pageBytes == 0 && keys > 1 && bytes > SHORT_BYTES) {
        onlyMeasure();
        return false;
      }
    }
    return keys == wantedKeys;
  }

  private void onlyMeasure() {
    kept = null;
    if (request.getLimit() <= 0 && RangeRows.held(request) > 0) {
      // The length does not depend on the order, and a sort can take many scans.
      rows.close();
      rows = rows(source, Ranges.unsorted(request));
      keys = 0;
      bytes = 0;
    }
  }

  private void finish() {
    frame.setMore(rows.more()).setCount(rows.count());
    if (kept == null && !rows.rewind()) {
      rows.close();
      rows = rows(source, request);
    }
  }

  @Override
  public Outcome outcome() {
    meter.range();
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    var response = RangeResponse.newBuilder();
    if (kept != null) {
      response.addAllKvs(use(kept::all));
    }
    return new Outcome.Done(response.mergeFrom(frame.build()).build());
  }

  @Override
  public @Nullable RangeResponse next(int wantedBytes) {
    return keys == 0 ? null : use(() -> piece(wantedBytes));
  }

  private RangeResponse piece(int wantedBytes) {
    var piece = new KeyValues(source, request).addPiece(rows, keys, wantedBytes);
    keys -= piece.count();
    return RangeResponse.newBuilder().addAllKvs(piece.all()).build();
  }

  /** Runs work on the database, and then releases its iterators. */
  private synchronized <T> T use(Supplier<T> work) {
    if (closed || !database.acquire()) {
      throw new GoneException();
    }
    try {
      return work.get();
    } catch (StoreException e) {
      failed.accept(e);
      throw e;
    } finally {
      rows.pause();
      source.pause();
      database.release();
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      source.close();
      database.remove(this);
    }
  }
}
