package dev.kelvin.api;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.store.Effort;
import dev.kelvin.store.Outcome;
import dev.kelvin.store.Reader;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * Reads a range in parts, each when it is asked for. All parts show the same revision. For a range
 * in the order of its keys, nothing of the store is held between two parts. If the revision is
 * compacted meanwhile, the range ends with etcd's error.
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

  private final RequestHandler requests;
  private final RangeRequest request;
  private final LongFunction<ResponseHeader> header;
  private final Audience audience;
  private final Caller caller;
  private final PartMemory memory;
  private volatile boolean closed;

  /** Size of the part that the client has not received. */
  private long unreadBytes;

  /** Revision of the store when the first part was read; 0 before. */
  private long begun;

  private long sent;

  /** Null if the range is in the order of its keys. */
  private SortedRangePages sorted;

  private ByteString from;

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
    memory = requests.parts();
    caller = requests.access().ofStream(audience.caller());
  }

  /** Asks for the first part. */
  public void begin() {
    var error = RequestChecks.stream(request);
    if (error != null) {
      audience.end(error);
    } else if (request.getSortTarget() != SortTarget.KEY && !request.getCountOnly()) {
      sorted = new SortedRangePages(header, audience);
      sorted.begin(requests, request);
    } else {
      beginInKeyOrder();
    }
  }

  private void beginInKeyOrder() {
    audience.limitPause(memory.patience(), memory::exhausted);
    if (request.getSerializable()) {
      next();
    } else {
      requests.barrier(
          new InnerExchange<>(
              audience.executor(), caller, RangeResponse.class, _ -> {}, audience::end),
          this::next);
    }
  }

  /** Asks for the next part, after the client has received the last one. */
  public void next() {
    if (sorted != null) {
      sorted.next();
      return;
    }
    giveBackPart();
    var refusal = requests.access().refusal(request, caller);
    if (refusal != null) {
      audience.end(refusal);
    } else if (!memory.reserve(request.getSerializedSize(), () -> closed, this::readInPool)) {
      audience.end(ApiError.TOO_MANY_REQUESTS);
    }
  }

  /** Any thread. */
  private void readInPool() {
    var part =
        new InnerExchange<>(
            audience.executor(), caller, RangeResponse.class, this::answered, this::fail);
    // The response also counts the keys beyond the limit.
    var effort = request.getCountOnly() || request.getLimit() > 0 ? Effort.LONG : Effort.SHORT;
    requests.store().resume(effort, part, this::read);
  }

  private void giveBackPart() {
    memory.giveBack(unreadBytes);
    unreadBytes = 0;
  }

  /** Ends the range. The audience gets no more parts. */
  public void close() {
    closed = true;
    giveBackPart();
    if (sorted != null) {
      sorted.close();
    }
  }

  /** Reads a part on a thread of the pool. Nothing else uses this object meanwhile. */
  private Outcome read(Reader reader) {
    var part = request.toBuilder().setKey(from);
    if (request.getCountOnly()) {
      return reader.range(part.build(), false);
    }
    if (begun > 0 && request.getRevision() <= 0) {
      part.setRevision(begun);
    }
    if (request.getLimit() > 0) {
      part.setLimit(request.getLimit() - sent);
    }
    var outcome = reader.page(part.build(), memory.partBytes());
    return outcome instanceof Outcome.Done(RangeResponse page) && cut(page)
        ? withRest(reader, part, page)
        : outcome;
  }

  /** Whether the request's limit ends the range with this part although there are more keys. */
  private boolean cut(RangeResponse page) {
    return page.getMore() && sent + count(page) == request.getLimit();
  }

  /** Returns the number of keys on a page, without the one that follows it. */
  private static int count(RangeResponse page) {
    return page.getMore() ? page.getKvsCount() - 1 : page.getKvsCount();
  }

  /** Adds the number of keys beyond the limit. */
  private Outcome withRest(Reader reader, RangeRequest.Builder part, RangeResponse page) {
    long revision = part.getRevision() > 0 ? part.getRevision() : page.getHeader().getRevision();
    var rest = part.setKey(next(page)).setRevision(revision).setLimit(0).setCountOnly(true);
    var outcome = reader.range(rest.build(), false);
    return outcome instanceof Outcome.Done(RangeResponse counted)
        ? new Outcome.Done(page.toBuilder().setCount(counted.getCount()).build())
        : outcome;
  }

  private static ByteString next(RangeResponse page) {
    return page.getKvs(page.getKvsCount() - 1).getKey();
  }

  private void fail(ApiError error) {
    memory.settle(0);
    audience.end(error);
  }

  private void answered(RangeResponse page) {
    if (closed) {
      memory.settle(0);
      return;
    }
    var refusal = requests.access().refusal(request, caller);
    if (refusal != null) {
      fail(refusal);
      return;
    }
    if (begun == 0) {
      begun = page.getHeader().getRevision();
    }
    boolean cut = cut(page);
    boolean last = !page.getMore() || cut;
    int keys = count(page);
    sent += keys;
    var part = RangeResponse.newBuilder().addAllKvs(page.getKvsList().subList(0, keys));
    if (last) {
      long count = request.getCountOnly() ? page.getCount() : cut ? sent + page.getCount() : sent;
      part.setHeader(header.apply(begun)).setMore(cut).setCount(count);
    } else {
      from = next(page);
    }
    var built = part.build();
    unreadBytes = built.getSerializedSize();
    memory.settle(unreadBytes);
    audience.part(built, last);
  }
}
