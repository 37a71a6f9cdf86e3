package dev.kelvin.backup.restore;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.history.KeySource;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import java.util.Iterator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads a range of a store, in pieces of bounded size. */
@NullMarked
public final class StoreCursor implements KeySource.Cursor {
  private final RangeCursor range;
  private Iterator<KeyValue> piece;
  private boolean morePieces;

  /** Reads a revision, or the current one for 0. */
  public StoreCursor(Reader store, ByteString key, ByteString end, long revision) {
    range =
        store.cursor(
            RangeRequest.newBuilder().setKey(key).setRangeEnd(end).setRevision(revision).build(),
            0);
    RangeCursor.Progress progress;
    do {
      progress = range.step(Integer.MAX_VALUE);
    } while (!progress.complete());
    var outcome = range.outcome();
    if (!(outcome instanceof Outcome.Done(RangeResponse response))) {
      range.close();
      throw new IllegalStateException("cannot read the restored keys: " + outcome);
    }
    piece = response.getKvsList().iterator();
    morePieces = progress.isLong();
  }

  @Override
  public @Nullable KeyValue next() {
    while (!piece.hasNext() && morePieces) {
      var keys = range.next(RangeCursor.SHORT_BYTES);
      if (keys == null) {
        morePieces = false;
      } else {
        piece = keys.getKvsList().iterator();
      }
    }
    return piece.hasNext() ? piece.next() : null;
  }

  @Override
  public void close() {
    range.close();
  }
}
