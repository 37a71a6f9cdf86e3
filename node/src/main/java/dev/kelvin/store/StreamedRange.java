package dev.kelvin.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The response to a range request that is too long for memory. The range is read twice: first to
 * measure the response, because a message begins with its length, and then in pieces. Both passes
 * read the same state, however long they take.
 *
 * <p>Any thread can use this object, but only one at a time. It ends when the store is replaced or
 * closed.
 */
public final class StreamedRange implements AutoCloseable {
  /** Thrown when the store was replaced or closed before the response was complete. */
  public static final class GoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    GoneException() {
      super("the store was replaced or closed");
    }
  }

  private static final int KVS = RangeResponse.KVS_FIELD_NUMBER;

  /** Rows that one call of {@link #measure} reads. */
  private static final int STEP = 10_000;

  /** Size of rows after which one call of {@link #measure} ends, because it reads their values. */
  private static final int STEP_BYTES = 32 << 20;

  /** Size of keys and values up to which {@link #measure} also makes the second pass. */
  private static final int SHORT_BYTES = 1 << 20;

  private final Database database;
  private final DatabaseSource source;
  private final RangeRequest request;
  private final Consumer<StoreException> failed;
  private final long revision;
  private final long turn;
  private RangeRows rows;
  private RangeResponse frame;

  /** The keys and values of the second pass that were read and not returned yet. */
  private KeyValues ready;

  /** Size of these, as fields of the response. */
  private int readyBytes;

  /** Number of rows that are still to be returned in the second pass. */
  private long left;

  private long bytes;
  private int largest;
  private boolean closed;

  /**
   * The caller must have acquired the database.
   *
   * @param failed gets the exception with which a read fails, for example because of a damaged file
   * @param turn number of keys that one call scans at most, also if it finds no row
   */
  StreamedRange(
      Database database, RangeRequest request, Consumer<StoreException> failed, long turn) {
    this.database = database;
    this.request = request;
    this.failed = failed;
    this.turn = turn;
    source = DatabaseSource.ranges(database);
    revision = request.getRevision() > 0 ? request.getRevision() : source.revision();
    // Without a limit, the total size does not depend on the order.
    rows = rows(request.getLimit() > 0 ? request : Ranges.unsorted(request));
    ready = new KeyValues(source, request);
    database.add(this);
  }

  private RangeRows rows(RangeRequest asked) {
    return new RangeRows(source, asked, revision, Long.MAX_VALUE, turn);
  }

  /** Returns how many bytes of rows are in memory at most, in addition to the current piece. */
  public static long held(RangeRequest request) {
    return RangeRows.held(request);
  }

  /** Returns why the request is refused, or null. */
  public ApiError refusal() {
    return Ranges.refusal(source, request.getRevision());
  }

  /**
   * Measures the next rows. The last calls also find the rows of a short response.
   *
   * @return whether all rows are measured, and found if the response is short
   */
  public synchronized boolean measure() {
    return step(
        () -> frame == null ? measureRows(STEP) && !isShort() : readRows(STEP, Long.MAX_VALUE));
  }

  /**
   * Measures the next rows, for a caller that needs only {@link #weightBytes}. So the keys beyond
   * the limit are not counted.
   *
   * @return whether all rows are measured
   */
  synchronized boolean measureBytes() {
    long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    return step(() -> measureRows(Math.min(STEP, limit - left)) || left == limit);
  }

  private boolean step(BooleanSupplier work) {
    use();
    try {
      boolean done = work.getAsBoolean();
      pause();
      return done;
    } catch (StoreException e) {
      failed.accept(e);
      throw e;
    } finally {
      database.release();
    }
  }

  private boolean measureRows(long count) {
    long most = bytes + STEP_BYTES;
    for (int i = 0; i < count && bytes < most; i++) {
      var row = rows.next();
      if (rows.paused()) {
        return false;
      }
      if (row == null) {
        frame =
            RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(source.revision()))
                .setMore(rows.more())
                .setCount(rows.count())
                .build();
        rows.close();
        rows = rows.rewind() ? rows : rows(request);
        return true;
      }
      int size = size(row);
      left++;
      bytes += KeyValues.fieldSize(KVS, size);
      largest = Math.max(largest, size);
    }
    return false;
  }

  /** Returns whether the servers send the response as a whole. */
  private boolean isShort() {
    return left == 1 || bytes <= SHORT_BYTES;
  }

  /**
   * Reads the next rows of the second pass, until the scan pauses.
   *
   * @param wanted size of {@link #ready} after which no further row is read
   * @return whether all rows are read
   */
  private boolean readRows(int count, long wanted) {
    for (int i = 0; i < count && ready.count() < left && readyBytes < wanted; i++) {
      var row = rows.next();
      if (rows.paused()) {
        break;
      }
      readyBytes += KeyValues.fieldSize(KVS, ready.add(row));
    }
    return ready.count() == left;
  }

  private List<KeyValue> takeReady() {
    var kvs = ready.all();
    left -= kvs.size();
    ready = new KeyValues(source, request);
    readyBytes = 0;
    return kvs;
  }

  /** Returns the size of a row in the response. */
  private int size(RangeRows.Row row) {
    var bare = row.version().with(ByteString.EMPTY).toKeyValue(row.key());
    return KeyValues.size(bare, request.getKeysOnly() ? 0 : source.valueSize(row.version()));
  }

  /** Returns the response without its keys, or null before everything is measured. */
  public RangeResponse frame() {
    return frame;
  }

  /** Returns the length of all keys and values measured so far, as fields of the response. */
  public long bytes() {
    return bytes;
  }

  /** As {@link #bytes}, but each key counts as at least {@link Reader#MIN_KEY_BYTES} on average. */
  long weightBytes() {
    return Math.max(bytes, left * Reader.MIN_KEY_BYTES);
  }

  /** Returns the length of the largest key-value pair in bytes. */
  public int largest() {
    return largest;
  }

  /**
   * Returns the next keys and values, as fields of the response.
   *
   * @param wanted size in bytes after which no further key begins, unless the response is short
   * @return null after the last key; an empty array if many keys were scanned and none was found
   */
  public synchronized byte[] next(int wanted) {
    if (left == 0) {
      return null;
    }
    use();
    try {
      readRows(Integer.MAX_VALUE, wanted);
      var piece = new byte[readyBytes];
      var kvs = takeReady();
      pause();
      var out = CodedOutputStream.newInstance(piece);
      for (var kv : kvs) {
        out.writeMessage(KVS, kv);
      }
      return piece;
    } catch (IOException e) {
      throw new UncheckedIOException("an array of the computed size overflowed", e);
    } catch (StoreException e) {
      failed.accept(e);
      throw e;
    } finally {
      database.release();
    }
  }

  /** Returns the whole response at once. Call this only when everything is measured. */
  public synchronized RangeResponse whole() {
    use();
    try {
      var answer = frame.toBuilder();
      while (left > 0) {
        readRows(STEP, Long.MAX_VALUE);
        answer.addAllKvs(takeReady());
      }
      return answer.build();
    } catch (StoreException e) {
      failed.accept(e);
      throw e;
    } finally {
      database.release();
    }
  }

  private void pause() {
    rows.pause();
    source.pause();
  }

  private void use() {
    if (closed || !database.acquire()) {
      throw new GoneException();
    }
  }

  /** Releases the state. Waits for a piece that is being read. */
  @Override
  public void close() {
    end();
    database.remove(this);
  }

  /** Called by the database before it closes. */
  synchronized void end() {
    if (!closed) {
      closed = true;
      rows.close();
      source.close();
    }
  }
}
