package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.ReadBudget;

/** Reads ranges to their ends, as the servers do. */
public final class Cursors {
  private Cursors() {}

  public static Outcome range(Reader reader, RangeRequest request) {
    var found = reader.lookup(request);
    return found != null ? found : page(reader, request, 0);
  }

  public static Outcome txn(Reader reader, TxnRequest request) {
    var found = reader.txn(request, ReadBudget.EVENT_LOOP);
    var outcome = found != null ? found : reader.txn(request);
    return outcome instanceof Outcome.Unread unread ? unread.read() : outcome;
  }

  public static Outcome page(Reader reader, RangeRequest request, long pageBytes) {
    while (true) {
      try {
        return read(reader.cursor(request, pageBytes), Effort.LONG.stepKeys, 256 << 10);
      } catch (RangeCursor.GoneException replaced) {
        // The next cursor reads the new state.
      }
    }
  }

  /** Returns what a client makes of a response, and closes the cursor. */
  public static Outcome read(RangeCursor cursor, int stepKeys, int pieceBytes) {
    try (cursor) {
      return rest(cursor, complete(cursor, stepKeys), pieceBytes);
    }
  }

  public static RangeCursor.Progress complete(RangeCursor cursor, int stepKeys) {
    var progress = cursor.step(stepKeys);
    while (!progress.complete()) {
      progress = cursor.step(stepKeys);
    }
    return progress;
  }

  public static Outcome rest(RangeCursor cursor, RangeCursor.Progress complete, int pieceBytes) {
    if (!complete.isLong()) {
      return cursor.outcome();
    }
    var response = ((RangeResponse) ((Outcome.Done) cursor.outcome()).response()).toBuilder();
    long bytes = 0;
    for (var piece = cursor.next(pieceBytes); piece != null; piece = cursor.next(pieceBytes)) {
      bytes += piece.getSerializedSize();
      response.mergeFrom(piece);
    }
    assertEquals(complete.bytes(), bytes, "the length was told before");
    return new Outcome.Done(response.build());
  }
}
