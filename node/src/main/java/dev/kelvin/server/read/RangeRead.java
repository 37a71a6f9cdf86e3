package dev.kelvin.server.read;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers one range request, for any protocol: by a lookup in memory, or else with a cursor, one
 * step at a time on the threads of the pool.
 *
 * <p>A read reserves what it holds between steps, and its response until the client has it. If the
 * memory is taken, it lets go of everything and waits for its turn. So reads that wait cost little,
 * and hold up nobody. One thread at a time works on a read.
 */
@NullMarked
public final class RangeRead {
  /** What all reads of a node share. */
  public record Context(Node node, ReadPool threads, ResponseLimits limits, int maxValueBytes) {}

  /** For the state of the store that a cursor keeps. */
  private static final int CURSOR_BYTES = 16 << 10;

  private final Context context;
  private final RangeRequest request;
  private final LongSupplier pageBytes;
  private final Exchange exchange;
  private Effort effort;
  private Reservation memory;
  private @Nullable RangeCursor cursor;

  /** The size for which the read has waited last. */
  private long awaitedBytes;

  /**
   * Prepares a read with a cursor.
   *
   * @param pageBytes as in {@link Reader#cursor}; asked when the read has its turn
   */
  public RangeRead(
      Context context, RangeRequest request, LongSupplier pageBytes, Pool pool, Exchange exchange) {
    this.context = context;
    this.request = request;
    this.pageBytes = pageBytes;
    this.exchange = exchange;
    effort = isBrief(request) ? Effort.BRIEF : Effort.SHORT;
    var account = context.limits.memory().pool(pool);
    memory = effort == Effort.BRIEF ? account.reserveUrgent() : account.reserve();
  }

  /** Answers with the whole range. Must be called on the executor of the exchange. */
  public static void whole(Context context, RangeRequest request, Exchange exchange) {
    var member = context.node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
    } else if (!(lookup(context, member.get().reader(), request)
        instanceof Outcome.Done(RangeResponse found))) {
      new RangeRead(context, request, () -> 0, Pool.RESPONSES, exchange).start();
    } else if (isFree(found, exchange.unread())) {
      exchange.done(new Outcome.Done(found));
    } else {
      new RangeRead(context, request, () -> 0, Pool.RESPONSES, exchange).answer(found);
    }
  }

  private static @Nullable Outcome lookup(Context context, Reader reader, RangeRequest request) {
    return request.getRangeEnd().isEmpty()
        ? reader.lookup(request)
        : LoopTime.spend(context.threads, () -> reader.lookup(request));
  }

  /** Whether a request asks for one key, or for one place in the queue of a lock or an election. */
  private static boolean isBrief(RangeRequest request) {
    return request.getRangeEnd().isEmpty()
        || (request.getLimit() == 1 && request.getSortTarget() == RangeRequest.SortTarget.CREATE);
  }

  private static boolean isFree(RangeResponse response, int unreadBytes) {
    return response.getSerializedSize() + unreadBytes <= ResponseLimits.FREE_BYTES;
  }

  /** Takes the first step, unless too many reads wait for a thread. */
  public void start() {
    if (!context.threads.offer(effort, this::step)) {
      fail(ApiError.TOO_MANY_REQUESTS);
    }
  }

  /** Takes the next step of a request that was admitted before. */
  public void resume() {
    if (!context.threads.resume(effort, this::step)) {
      fail(ApiError.STOPPED);
    }
  }

  private void step() {
    try {
      if (exchange.gone()) {
        fail(ApiError.TIMEOUT);
        return;
      }
      if (cursor == null) {
        cursor =
            context.node.member().orElseThrow().reader().cursor(request, pageBytes.getAsLong());
      }
      var progress = cursor.step(effort.stepKeys);
      if (!progress.complete()) {
        pause(progress);
      } else if (progress.isLong()) {
        sendInPieces(cursor, progress);
      } else {
        sendWhole(cursor, progress);
      }
    } catch (RangeCursor.GoneException replaced) {
      closeCursor();
      resume();
    } catch (RuntimeException e) {
      fail(StoreReads.failure(context.node, e));
    }
  }

  private void pause(RangeCursor.Progress progress) {
    effort = effort.next();
    var bulk = context.limits.memory().pool(Pool.BULK);
    if ((progress.isLong() || progress.heldBytes() > RangeCursor.SHORT_BYTES)
        && !memory.pool().equals(bulk)) {
      // Long lists must not hold up short ones.
      memory.close();
      memory = bulk.reserve();
      awaitedBytes = 0;
    }
    if (hold(
        progress.heldBytes()
            + (progress.isLong()
                ? StreamedResponse.piecesBytes(context.maxValueBytes)
                : CURSOR_BYTES))) {
      resume();
    }
  }

  private void sendInPieces(RangeCursor measured, RangeCursor.Progress progress) {
    if (progress.bytes() > StreamedResponse.MAX_BYTES) {
      fail(ApiError.answerTooLong(progress.bytes(), StreamedResponse.MAX_BYTES));
    } else if (holdOnly(
        progress.heldBytes() + StreamedResponse.piecesBytes(progress.largestBytes()))) {
      var response =
          new StreamedResponse(
              measured,
              progress,
              context.threads,
              exchange.executor(),
              context.limits.patience(),
              memory::close);
      exchange.executor().execute(() -> exchange.done(response));
    }
  }

  private void sendWhole(RangeCursor complete, RangeCursor.Progress progress) {
    // The values are read only if there is memory for them.
    if (progress.bytes() > ResponseLimits.FREE_BYTES && !hold(progress.bytes())) {
      return;
    }
    var outcome = complete.outcome();
    closeCursor();
    if (!(outcome instanceof Outcome.Done(RangeResponse response))) {
      fail(((Outcome.Failed) outcome).error());
    } else if (memory.bytes() == 0) {
      exchange.executor().execute(() -> answer(response));
    } else if (holdOnly(exchange.bytes(response))) {
      exchange.executor().execute(() -> handOver(response));
    }
  }

  /** Called on the executor, which knows what the client has not read yet. */
  private void answer(RangeResponse response) {
    if (isFree(response, exchange.unread())) {
      exchange.done(new Outcome.Done(response));
    } else if (hold(exchange.bytes(response))) {
      handOver(response);
    }
  }

  private void handOver(RangeResponse response) {
    exchange.whenLeft(context.limits.patience(), memory::close);
    exchange.done(new Outcome.Done(response));
  }

  private boolean holdOnly(long bytes) {
    memory.resize(Math.min(bytes, memory.bytes()));
    return hold(bytes);
  }

  /** Reserves at least so many bytes. Returns false if the read begins again when it has them. */
  private boolean hold(long bytes) {
    long missing = Math.max(0, bytes - memory.bytes());
    if (bytes <= awaitedBytes + awaitedBytes / 8) {
      // Otherwise a range that grows all the time would lose every turn.
      memory.add(missing);
    } else if (!memory.tryGrow(missing)) {
      closeCursor();
      awaitedBytes = bytes;
      memory.await(
          bytes,
          request.getSerializedSize(),
          exchange::gone,
          granted -> {
            if (granted) {
              resume();
            } else {
              fail(ApiError.TOO_MANY_REQUESTS);
            }
          });
      return false;
    }
    return true;
  }

  private void closeCursor() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }

  private void fail(ApiError error) {
    closeCursor();
    memory.close();
    exchange.executor().execute(() -> exchange.refuse(error));
  }
}
