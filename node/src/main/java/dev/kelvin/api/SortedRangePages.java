package dev.kelvin.api;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import java.time.Duration;
import java.util.function.LongFunction;

/**
 * Reads a range in parts if its order is not that of its keys. All keys must be known before the
 * first can be returned, so the range is read like any other one. A long response is passed on in
 * pieces.
 */
final class SortedRangePages {
  private final LongFunction<ResponseHeader> header;
  private final RangePages.Audience audience;
  private StreamedResponse response;
  private volatile boolean closed;

  /** Gives back the memory of a short response; null if none is held. */
  private Runnable giveBack;

  SortedRangePages(LongFunction<ResponseHeader> header, RangePages.Audience audience) {
    this.header = header;
    this.audience = audience;
  }

  void begin(RequestHandler requests, RangeRequest request) {
    requests.range(request, new RangeRead());
  }

  void next() {
    response.next(this::piece, () -> audience.end(ApiError.STOPPED));
  }

  private void piece(byte[] keys) {
    if (keys == null) {
      // The client may never read the end.
      response.close();
      last(response.frame());
      return;
    }
    try {
      audience.part(RangeResponse.parseFrom(keys), false);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a piece that is no range", e);
    }
  }

  private void last(RangeResponse part) {
    var full = header.apply(part.getHeader().getRevision());
    audience.part(part.toBuilder().setHeader(full).build(), true);
  }

  /** Ends the range. The audience gets no more parts. */
  void close() {
    closed = true;
    if (response != null) {
      response.close();
    }
    if (giveBack != null) {
      giveBack.run();
      giveBack = null;
    }
  }

  /** Reads the range. A long response comes in pieces. */
  private final class RangeRead extends InnerExchange<RangeResponse> {
    RangeRead() {
      super(
          audience.executor(),
          audience.caller(),
          RangeResponse.class,
          SortedRangePages.this::last,
          audience::end);
    }

    @Override
    public boolean gone() {
      return closed;
    }

    @Override
    public void whenLeft(Duration patience, Runnable action) {
      if (closed) {
        action.run();
      } else {
        giveBack = action;
        audience.limitPause(patience, () -> true);
      }
    }

    @Override
    public boolean takesPieces() {
      return true;
    }

    @Override
    public void done(StreamedResponse read) {
      response = read;
      if (closed) {
        read.close();
      } else {
        audience.limitPause(read.patience(), () -> true);
        next();
      }
    }
  }
}
