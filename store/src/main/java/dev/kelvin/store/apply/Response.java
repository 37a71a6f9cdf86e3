package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.read.PinnedRange;
import dev.kelvin.store.read.Ranges;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads what the response to one command has of the store. Only brief ranges are read on the
 * applying thread. The others are left to {@link UnreadRanges}.
 */
@NullMarked
final class Response {
  /** What the ranges of a command may cost here, in scanned keys. */
  private static final int BRIEF_KEYS = 1024;

  private static final int BRIEF_BYTES = 1 << 20;

  /** What a range costs beside its keys. */
  private static final int RANGE_KEYS = 4;

  private final WriteTxn state;
  private final Revisions revisions;
  private final Supplier<UnreadRanges> later;
  private final long earlyCompaction;

  /** Whether a range asks for rows that this member has removed before the others. */
  private boolean unreadable;

  private long readBytes;
  private long keysLeft = BRIEF_KEYS;
  private @Nullable UnreadRanges unread;

  Response(
      WriteTxn state, Revisions revisions, Supplier<UnreadRanges> later, long earlyCompaction) {
    this.earlyCompaction = earlyCompaction;
    this.state = state;
    this.revisions = revisions;
    this.later = later;
  }

  /** Returns the keys and values that an operation is about to replace or to delete. */
  List<KeyValue> previous(ByteString key, ByteString rangeEnd) {
    if (!Ranges.single(rangeEnd) || readBytes >= BRIEF_BYTES) {
      return range(RangeRequest.newBuilder().setKey(key).setRangeEnd(rangeEnd).build())
          .getKvsList();
    }
    var version = state.current(key);
    if (version == null) {
      return List.of();
    }
    var kv = state.withValue(version).toKeyValue(key);
    readBytes += kv.getSerializedSize();
    return List.of(kv);
  }

  /** Reads a range in the state that the command has produced so far. */
  RangeResponse range(RangeRequest request) {
    long now = revisions.soFar();
    long revision = request.getRevision() > 0 ? request.getRevision() : now;
    if (request.getRevision() > 0 && revision < earlyCompaction) {
      unreadable = true;
      return RangeResponse.getDefaultInstance();
    }
    if (keysLeft > 0
        && readBytes < BRIEF_BYTES
        && (Ranges.single(request.getRangeEnd()) || state.scansDirectly(revision))) {
      var range = Ranges.answer(state, request, now, BRIEF_BYTES, keysLeft + 1);
      if (range != null) {
        int bytes = range.getSerializedSize();
        readBytes += bytes;
        keysLeft -= RANGE_KEYS + range.getCount() + Forecast.keysOf(bytes);
        return range;
      }
      keysLeft = 0;
    }
    if (unread == null) {
      unread = later.get();
    }
    var pinned = state.pin(revision, revisions.changes());
    unread.whenClosed(pinned::close);
    unread.add(new PinnedRange(pinned, request, now));
    return UnreadRanges.GAP;
  }

  Outcome of(Message response) {
    if (unreadable) {
      if (unread != null) {
        unread.close();
      }
      return new Outcome.Failed(ApiError.TIMEOUT);
    }
    return unread == null
        ? new Outcome.Done(response)
        : unread.of(response, Applier.MAX_ANSWER - readBytes);
  }
}
