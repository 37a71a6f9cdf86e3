package dev.kelvin.store.read;

import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.store.model.Gap;
import dev.kelvin.store.model.RangeCursor.Progress;
import dev.kelvin.store.scan.Source;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One of the ranges in a response, at a state that stays readable. It is measured, and then read in
 * pieces. Before, between and after the two passes it holds no rows. Not thread-safe.
 */
@NullMarked
public final class PinnedRange {
  private final Source source;
  private final RangeRequest request;
  private final long now;
  private final RangeResponse.Builder outline;

  /** Null outside of a pass. */
  private @Nullable RangeRows rows;

  /** Keys that were measured and not read. */
  private long keys;

  private long bytes;
  private int largestBytes;

  /** The parameters are those of {@link Ranges#answer}. */
  public PinnedRange(Source source, RangeRequest request, long now) {
    this.source = source;
    this.request = request;
    this.now = now;
    outline = RangeResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(now));
  }

  /** Reads the range at once instead. Returns null if several keys take more than so much. */
  public @Nullable RangeResponse whole(long maxBytes) {
    return Ranges.answer(source, request, now, maxBytes);
  }

  private RangeRows pass(RangeRequest order) {
    if (rows == null) {
      rows = new RangeRows(source, order, request.getRevision() > 0 ? request.getRevision() : now);
    }
    return rows;
  }

  /** Measures at most so many further keys. Must not be called after it is complete. */
  public Progress measure(int stepKeys) {
    // The length does not depend on the order, and a sort can take many scans.
    var pass = pass(request.getLimit() > 0 ? request : Ranges.unsorted(request));
    try {
      pass.pauseAfter(stepKeys);
      for (var row = pass.next(); row != null; row = pass.next()) {
        int size =
            KeyValues.fieldSize(
                RangeResponse.KVS_FIELD_NUMBER, KeyValues.size(source, request, row));
        keys++;
        bytes += size;
        largestBytes = Math.max(largestBytes, size);
      }
    } finally {
      pass.pause();
      source.pause();
    }
    if (!pass.paused()) {
      rows = null;
      outline.setMore(pass.more()).setCount(pass.count());
    }
    long heldBytes = Math.min(RangeRows.held(request), bytes + keys * KeyValues.KEY_OBJECT_BYTES);
    return new Progress(!pass.paused(), true, bytes, largestBytes, heldBytes);
  }

  /** Returns the measured response, with a {@link Gap} in the place of any keys. */
  public RangeResponse outline() {
    return (bytes == 0 ? outline : outline.clone().addKvs(Gap.of(bytes))).build();
  }

  /** As {@link dev.kelvin.store.model.RangeCursor#next}. */
  public @Nullable RangeResponse next(int wantedBytes) {
    if (keys == 0) {
      rows = null;
      return null;
    }
    var pass = pass(request);
    try {
      var piece = new KeyValues(source, request).addPiece(pass, keys, wantedBytes);
      keys -= piece.count();
      return RangeResponse.newBuilder().addAllKvs(piece.all()).build();
    } finally {
      pass.pause();
      source.pause();
    }
  }
}
