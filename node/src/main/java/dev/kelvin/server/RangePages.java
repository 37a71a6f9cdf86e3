package dev.kelvin.server;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.server.check.CheckedRead;
import dev.kelvin.server.check.RequestChecks;
import dev.kelvin.server.read.RangeRead;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Reads a range in parts. While memory is plentiful, the next part is read while one is sent. All
 * parts show the same revision. For a range in the order of its keys, nothing of the store is held
 * between two parts. If the revision is compacted meanwhile, the range ends with etcd's error.
 *
 * <p>Confined to the executor of its audience.
 */
public final class RangePages {
  /** Receives the parts. */
  public interface Audience {
    Executor executor();

    /** As {@link Exchange#caller}. */
    Caller caller();

    /**
     * Receives a part. Unless it is the last one, the audience can ask for the next with {@link
     * RangePages#next}.
     */
    void part(RangeResponse part, boolean last);

    /**
     * Called before the first part. The audience must end the range if its client receives nothing
     * for this time, and the condition holds.
     */
    void limitPause(Duration most, BooleanSupplier condition);

    /** Called if the range ends early, with the reason. No parts follow. */
    void end(ApiError error);
  }

  private static final long PART_BYTES = 512 << 10;

  /** The size of parts while memory is scarce, so that many more clients can pause. */
  private static final long SMALL_PART_BYTES = 32 << 10;

  private final RequestHandler requests;
  private final RangeRequest request;
  private final LongFunction<ResponseHeader> header;
  private final Audience audience;
  private final Caller caller;
  private final Share share;
  private final RangeRead.Context ranges;
  private final MemoryPool pool;
  private volatile boolean closed;

  /** Gives back the memory of the part that the client has not received. */
  private Runnable giveBack = () -> {};

  /** The same for the part that was read last, until the audience gets it. */
  private Runnable giveBackRead = () -> {};

  /** Whether the audience waits for a part. */
  private boolean asked = true;

  private boolean reading;

  /** The page that was read before the audience has asked for it; otherwise null. */
  private RangeResponse ahead;

  /** Revision of the store when the first part was read; 0 before. */
  private long begun;

  private long sent;
  private ByteString from;

  /** The last part, while the keys beyond the limit are counted; otherwise null. */
  private RangeResponse.Builder cut;

  /** The pieces of a long range that is not in the order of its keys; otherwise null. */
  private StreamedResponse sorted;

  /**
   * @param header makes the header of the last part from the revision of the store
   */
  public RangePages(
      RequestHandler requests,
      RangeRequest request,
      LongFunction<ResponseHeader> header,
      Audience audience) {
    this.requests = requests;
    this.request = request;
    this.header = header;
    this.audience = audience;
    from = request.getKey();
    caller = requests.access().ofStream(audience.caller());
    share = requests.shares().of(caller);
    ranges = share.ranges;
    pool = ranges.limits().memory().pool(Pool.BULK);
  }

  /** Asks for the first part. */
  public void begin() {
    var error = RequestChecks.stream(request);
    if (error == null) {
      error = share.readRefusal();
    }
    if (error != null) {
      audience.end(error);
      return;
    }
    boolean whole = request.getSortTarget() != SortTarget.KEY || request.getCountOnly();
    audience.limitPause(ranges.limits().patience(), () -> whole || pool.isWanted());
    if (whole) {
      requests.reads().range(request, new Part(this::last));
    } else if (request.getSerializable()) {
      next();
    } else {
      requests.admission().primaryBarrier(new Read(_ -> {}), this::next);
    }
  }

  /** Asks for the next part, after the client has received the last one. */
  public void next() {
    asked = true;
    giveBack.run();
    giveBack = () -> {};
    if (sorted != null) {
      sorted.next(this::piece, () -> audience.end(ApiError.STOPPED));
    } else if (ahead != null) {
      page(ahead);
    } else if (!reading) {
      readPage();
    }
  }

  private void readPage() {
    reading = true;
    var part = rest().setLimit(request.getLimit() > 0 ? request.getLimit() - sent : 0);
    read(
        part,
        () -> pool.isScarce() ? SMALL_PART_BYTES : PART_BYTES,
        Pool.BULK,
        new Part(this::page));
  }

  /** Ends the range. The audience gets no more parts. */
  public void close() {
    closed = true;
    cut = null;
    ahead = null;
    giveBack.run();
    giveBackRead.run();
    if (sorted != null) {
      sorted.close();
    }
  }

  private RangeRequest.Builder rest() {
    return request.toBuilder()
        .setKey(from)
        .setRevision(request.getRevision() > 0 ? request.getRevision() : begun);
  }

  private void read(
      RangeRequest.Builder part, LongSupplier pageBytes, Pool memory, Exchange exchange) {
    var access = requests.access();
    var checked = new CheckedRead(request, exchange, access, access.state());
    var refusal = access.refusal(request, caller);
    if (refusal == null) {
      new RangeRead(ranges, part.build(), pageBytes, memory, checked).resume();
    } else {
      audience.end(refusal);
    }
  }

  private void page(RangeResponse page) {
    reading = false;
    if (!asked) {
      ahead = page;
      return;
    }
    ahead = null;
    asked = false;
    giveBack = giveBackRead;
    giveBackRead = () -> {};
    if (begun == 0) {
      begun = page.getHeader().getRevision();
    }
    int keys = page.getKvsCount() - (page.getMore() ? 1 : 0);
    sent += keys;
    var part = RangeResponse.newBuilder().addAllKvs(page.getKvsList().subList(0, keys));
    if (!page.getMore()) {
      last(part.setCount(sent).build());
      return;
    }
    from = page.getKvs(keys).getKey();
    if (sent != request.getLimit()) {
      if (!pool.isScarce() && !pool.isWanted()) {
        readPage();
      }
      audience.part(part.build(), false);
      return;
    }
    // The response also counts the keys beyond the limit.
    cut = part.setMore(true);
    read(
        rest().setLimit(0).setCountOnly(true),
        () -> 0,
        Pool.RESPONSES,
        new Read(beyond -> last(cut.setCount(sent + beyond.getCount()).build())));
  }

  private void piece(RangeResponse keys) {
    if (keys == null) {
      // The client may never read the end.
      sorted.close();
      last((RangeResponse) sorted.frame());
    } else {
      audience.part(keys, false);
    }
  }

  private void last(RangeResponse part) {
    if (!closed) {
      long revision = begun > 0 ? begun : part.getHeader().getRevision();
      audience.part(part.toBuilder().setHeader(header.apply(revision)).build(), true);
    }
  }

  /** A read that ends with the range. */
  private class Read extends InnerExchange<RangeResponse> {
    Read(Consumer<RangeResponse> next) {
      super(
          audience.executor(),
          caller,
          RangeResponse.class,
          part -> {
            if (!closed) {
              next.accept(part);
            }
          },
          audience::end);
    }

    @Override
    public boolean gone() {
      return closed;
    }
  }

  /** A read whose response holds its memory until the client has received it. */
  private final class Part extends Read {
    Part(Consumer<RangeResponse> next) {
      super(next);
    }

    /** Small parts count, too, because a connection can have very many streams. */
    @Override
    public int unread() {
      return ResponseLimits.FREE_BYTES;
    }

    @Override
    public void whenLeft(Duration patience, Runnable action) {
      giveBackRead = action;
      if (closed) {
        close();
      }
    }

    @Override
    public void done(StreamedResponse response) {
      sorted = response;
      if (closed) {
        close();
      } else {
        next();
      }
    }
  }
}
