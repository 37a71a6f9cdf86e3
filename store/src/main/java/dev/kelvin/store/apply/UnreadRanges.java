package dev.kelvin.store.apply;

import com.google.protobuf.Message;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Gap;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.read.PinnedRange;
import dev.kelvin.store.scan.CachedDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A response with ranges that are left for another thread. */
@NullMarked
final class UnreadRanges implements Outcome.Unread {
  /** Stands for the response to such a range. */
  static final RangeResponse GAP = RangeResponse.newBuilder().addKvs(Gap.UNMEASURED).build();

  private final CachedDatabase database;
  private final List<PinnedRange> ranges = new ArrayList<>();
  private final List<Runnable> releases = new ArrayList<>();
  private Message response = TxnResponse.getDefaultInstance();
  private long bytesLeft;
  private boolean closed;

  /** How many ranges are measured, and what they have together. */
  private int measuredRanges;

  private Progress measured = new Progress(false, true, 0, 0, 0);
  private int readRanges;

  UnreadRanges(CachedDatabase database) {
    this.database = database;
    database.add(this);
  }

  /** Adds the range for the next gap. */
  void add(PinnedRange range) {
    ranges.add(range);
  }

  /** Adds what releases the state of a range. */
  void whenClosed(Runnable release) {
    releases.add(release);
  }

  /**
   * @param withGaps has a {@link Gap} for each range
   * @param maxBytes the most that the ranges may take in {@link #read}
   */
  Outcome of(Message withGaps, long maxBytes) {
    response = withGaps;
    bytesLeft = maxBytes;
    return this;
  }

  @Override
  public Outcome read() {
    try {
      var whole = use(() -> fill(this::whole));
      return bytesLeft < 0 ? new Outcome.Failed(ApiError.ANSWER_TOO_LONG) : new Outcome.Done(whole);
    } catch (GoneException replaced) {
      return new Outcome.Failed(ApiError.TIMEOUT);
    } finally {
      close();
    }
  }

  private RangeResponse whole(PinnedRange range) {
    var whole = bytesLeft < 0 ? null : range.whole(bytesLeft);
    bytesLeft = whole == null ? -1 : bytesLeft - whole.getSerializedSize();
    return whole == null ? GAP : whole;
  }

  @Override
  public Progress step(int keys) {
    var range = use(() -> ranges.get(measuredRanges).measure(keys));
    measuredRanges += range.complete() ? 1 : 0;
    var all =
        new Progress(
            measuredRanges == ranges.size(),
            true,
            measured.bytes() + range.bytes(),
            Math.max(measured.largestBytes(), range.largestBytes()),
            Math.max(measured.heldBytes(), range.heldBytes()));
    measured = range.complete() ? all : measured;
    return all;
  }

  @Override
  public Outcome outcome() {
    return new Outcome.Done(fill(PinnedRange::outline));
  }

  @Override
  public @Nullable RangeResponse next(int bytes) {
    for (; readRanges < ranges.size(); readRanges++) {
      var piece = use(() -> Optional.ofNullable(ranges.get(readRanges).next(bytes)));
      if (piece.isPresent()) {
        return piece.get();
      }
    }
    return null;
  }

  private Message fill(Function<PinnedRange, RangeResponse> reader) {
    var next = ranges.iterator();
    return fill(response, () -> reader.apply(next.next()));
  }

  private static Message fill(Message part, Supplier<RangeResponse> next) {
    return switch (part) {
      case RangeResponse range when isGap(range.getKvsList()) -> next.get();
      case DeleteRangeResponse delete when isGap(delete.getPrevKvsList()) ->
          delete.toBuilder().clearPrevKvs().addAllPrevKvs(next.get().getKvsList()).build();
      case PutResponse put when put.hasPrevKv() && Gap.is(put.getPrevKv()) -> {
        var filled = put.toBuilder().clearPrevKv();
        next.get().getKvsList().forEach(filled::setPrevKv);
        yield filled.build();
      }
      case TxnResponse txn -> {
        var filled = txn.toBuilder();
        for (var op : filled.getResponsesBuilderList()) {
          op.getAllFields()
              .forEach((kind, inner) -> op.setField(kind, fill((Message) inner, next)));
        }
        yield filled.build();
      }
      default -> part;
    };
  }

  private static boolean isGap(List<KeyValue> kvs) {
    return !kvs.isEmpty() && Gap.is(kvs.getFirst());
  }

  private synchronized <T> T use(Supplier<T> work) {
    if (closed || !database.acquire()) {
      throw new GoneException();
    }
    try {
      return work.get();
    } finally {
      database.release();
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      releases.forEach(Runnable::run);
      database.remove(this);
    }
  }
}
