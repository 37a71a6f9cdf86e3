package dev.kelvin.server.read;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Effort;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Reserves the memory for a response before its request is carried out. A write cannot wait for
 * memory once it is in the log. Those whose reads are brief can use the reserve of the pool.
 */
@NullMarked
public final class WriteResponses {
  /** Measures a response on a thread of the pool, as {@link Reader#length} does for one range. */
  public interface Length {
    long measure(Reader reader, long maxBytes, Effort effort);
  }

  /**
   * A longer response that is sent in pieces counts as this. Twice as much holds its brief ranges,
   * the rows of one sort, and two pieces.
   */
  private static final long PIECEWISE_BYTES = 6 << 20;

  private final StoreReads store;
  private final ResponseLimits limits;
  private final MemoryPool pool;

  public WriteResponses(StoreReads store, ResponseLimits limits) {
    this.store = store;
    this.limits = limits;
    pool = limits.memory().pool(Pool.RESPONSES);
  }

  /**
   * Measures a response, and then goes on as {@link #reserve}.
   *
   * @param inPieces whether a long response is read while it is sent
   * @param effort the first with which the response is measured
   */
  public void measure(
      Length length,
      boolean inPieces,
      Effort effort,
      int requestBytes,
      Exchange exchange,
      Consumer<Exchange> write) {
    long maxBytes = Math.min(pool.maxBytes() / 2, inPieces ? PIECEWISE_BYTES : Long.MAX_VALUE);
    store.inPool(
        effort,
        exchange,
        reader -> length.measure(reader, maxBytes, effort),
        bytes -> {
          if (bytes < 0) {
            measure(length, inPieces, effort.next(), requestBytes, exchange, write);
          } else if (bytes > maxBytes && !inPieces) {
            exchange.refuse(ApiError.answerTooLong(bytes, maxBytes));
          } else {
            reserve(Math.min(bytes, maxBytes), effort, requestBytes, exchange, write);
          }
        });
  }

  /**
   * Starts a write once there is memory for its response. Must be called on the executor.
   *
   * @param write gets the exchange to answer, on the executor
   */
  public void reserve(
      long bytes, Effort effort, int requestBytes, Exchange exchange, Consumer<Exchange> write) {
    var measured =
        new MeasuredResponse(
            exchange, bytes, limits.memory().pool(Pool.WRITES).reserveUrgent(), limits.patience());
    if (exchange.unread() + bytes <= ResponseLimits.FREE_BYTES) {
      exchange.expect((int) bytes);
      write.accept(measured);
      return;
    }
    boolean small = bytes <= ResponseLimits.FREE_BYTES;
    var memory = small || effort == Effort.BRIEF ? pool.reserveUrgent() : pool.reserve();
    // A response exists twice for a while: as it is read and as it is sent.
    long needed = small ? Math.max(bytes, WriteResponseSizes.LEAST) : 2 * bytes;
    memory.await(
        needed,
        requestBytes,
        exchange::gone,
        granted ->
            exchange
                .executor()
                .execute(
                    () -> {
                      if (granted) {
                        measured.whenLeft(limits.patience(), memory::close);
                        write.accept(measured);
                      } else {
                        exchange.refuse(ApiError.TOO_MANY_REQUESTS);
                      }
                    }));
  }
}
