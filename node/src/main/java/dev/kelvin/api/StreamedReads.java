package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.Effort;
import dev.kelvin.store.Outcome;
import dev.kelvin.store.StreamedRange;
import java.time.Duration;

/**
 * Reads ranges with long responses. Each one takes its share of a memory budget before it begins. A
 * few threads read all of them, by turns, one step at a time.
 */
final class StreamedReads {
  /**
   * Some clients read the length of a gRPC message as a signed 32-bit integer. This is the longest
   * response for them, with 1 KiB left for the fields besides the keys.
   */
  private static final int MAX_ANSWER = Integer.MAX_VALUE - (1 << 10);

  private final Node node;
  private final ReadPool pool;
  private final ResponseMemory memory;
  private final Duration patience;

  /**
   * Memory that one response holds, in bytes: a piece that is being sent, and a piece that is being
   * read, which can be one large value.
   */
  private final long share;

  StreamedReads(Node node, ReadPool pool, ResponseLimits limits, int maxRequestBytes) {
    this.node = node;
    this.pool = pool;
    memory = new ResponseMemory(limits.bytes());
    patience = limits.patience();
    share = 2L * StreamedResponse.PIECE + maxRequestBytes;
  }

  /** Any thread. */
  void begin(RangeRequest request, Exchange exchange) {
    begin(request, share + StreamedRange.held(request), exchange);
  }

  private void begin(RangeRequest request, long wanted, Exchange exchange) {
    long bytes = Math.min(wanted, memory.most());
    boolean waits =
        memory.take(
            bytes,
            request.getSerializedSize(),
            exchange::gone,
            () -> new Read(request, bytes, exchange).next());
    if (!waits) {
      refuse(exchange, ApiError.TOO_MANY_REQUESTS);
    }
  }

  private static void refuse(Exchange exchange, ApiError error) {
    exchange.executor().execute(() -> exchange.refuse(error));
  }

  /** One range, until the length of its response is known. */
  private final class Read {
    private final RangeRequest request;
    private final long held;
    private final Exchange exchange;
    private StreamedRange listing;
    private boolean over;

    Read(RangeRequest request, long held, Exchange exchange) {
      this.request = request;
      this.held = held;
      this.exchange = exchange;
    }

    /** Queues the next step behind those of other ranges. */
    void next() {
      if (!pool.resume(Effort.LONG, this::step)) {
        fail(ApiError.STOPPED);
      }
    }

    private void step() {
      try {
        if (listing == null) {
          listing = node.member().orElseThrow().reader().list(request);
          if (listing.refusal() != null) {
            fail(listing.refusal());
            return;
          }
        }
        if (exchange.gone()) {
          end();
        } else if (listing.measure()) {
          measured();
        } else {
          next();
        }
      } catch (StreamedRange.GoneException e) {
        fail(ApiError.STOPPED);
      } catch (RuntimeException e) {
        fail(StoreReads.failure(node, e));
      }
    }

    private void measured() {
      if (listing.bytes() <= RangeReads.SHORT_BYTES || request.getLimit() == 1) {
        // The response is short, or a single value, for which not every server takes pieces. Only
        // finding it took long, because many keys had to be counted.
        var answer = new Outcome.Done(listing.whole());
        listing.close();
        exchange
            .executor()
            .execute(
                () -> {
                  exchange.whenLeft(patience, () -> memory.giveBack(held));
                  exchange.done(answer);
                });
        return;
      }
      boolean pieces = exchange.takesPieces();
      long most = pieces ? MAX_ANSWER : Math.min(MAX_ANSWER, memory.most());
      long needed = pieces ? StreamedResponse.PIECE + listing.largest() : listing.bytes();
      if (listing.bytes() > most) {
        fail(ApiError.answerTooLong(listing.bytes(), most));
      } else if (needed > held && held < memory.most()) {
        // The response needs more memory than was taken. Begin again when there is enough. Take an
        // eighth more, because the range may grow until then.
        end();
        begin(request, needed + needed / 8 + StreamedRange.held(request), exchange);
      } else {
        var answer =
            new StreamedResponse(
                listing, pool, exchange.executor(), patience, () -> memory.giveBack(held));
        exchange.executor().execute(() -> exchange.done(answer));
      }
    }

    private void fail(ApiError error) {
      end();
      refuse(exchange, error);
    }

    private void end() {
      if (!over) {
        over = true;
        if (listing != null) {
          listing.close();
        }
        memory.giveBack(held);
      }
    }
  }
}
