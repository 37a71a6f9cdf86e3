package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.Effort;
import dev.kelvin.store.Outcome;
import dev.kelvin.store.Reader;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Answers range requests: from memory at once, from the disk on a thread of the pool, and with a
 * long response in pieces ({@link StreamedReads}).
 *
 * <p>Responses of more than {@value #COUNTED_BYTES} bytes take memory from a common budget until
 * clients have received them. So do shorter ones if the client leaves more than that unread. If too
 * little is left for a response, the request waits, and the range is read again later. While
 * requests wait, the first read gives up as soon as its response would take memory.
 *
 * <p>Brief reads have their own threads. Their responses have a reserve, and wait behind those of
 * lists only if it is used up. The same holds for writes whose reads are brief.
 */
final class RangeReads {
  /** Size of keys and values up to which a response is built as one message. */
  static final long SHORT_BYTES = 1 << 20;

  /** The responses of a connection take nothing from the budget up to this size together. */
  static final int COUNTED_BYTES = 16 << 10;

  /** Measures a response on a thread of the pool, as {@link Reader#length} does for one range. */
  interface Length {
    long measure(Reader reader, long most, Effort effort);
  }

  /** Reads a response. Can return null if it is longer than {@code maxBytes}, or hard to find. */
  private interface Work {
    Outcome read(Reader reader, long maxBytes);
  }

  /** A read from the disk. */
  private record Read(RangeRequest request, Effort effort, Work work) {
    static Read whole(RangeRequest request, Effort effort) {
      return new Read(request, effort, (reader, most) -> reader.range(request, most, effort));
    }
  }

  private final Node node;
  private final ReadPool pool;
  private final ResponseMemory unsent;

  /** For the responses to brief reads, before they use {@link #unsent}. */
  private final MemoryBudget reserved;

  /** For what responses have grown since they were measured. */
  private final MemoryBudget growth;

  private final Duration patience;
  private final StreamedReads longReads;

  RangeReads(Node node, ReadPool pool, ResponseLimits limits, int maxRequestBytes) {
    this.node = node;
    this.pool = pool;
    unsent = new ResponseMemory(limits.bytes());
    reserved = new MemoryBudget(limits.bytes() / 4);
    growth = new MemoryBudget(limits.bytes());
    patience = limits.patience();
    longReads = new StreamedReads(node, pool, limits, maxRequestBytes);
  }

  /** Must be called on the executor of the exchange. */
  void read(RangeRequest request, Exchange exchange) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
      return;
    }
    var outcome = member.get().reader().range(request, true);
    var read = Read.whole(request, mayBeBrief(request) ? Effort.BRIEF : Effort.SHORT);
    if (outcome == null) {
      fromDisk(read, exchange, 0);
    } else {
      answer(read, exchange, outcome);
    }
  }

  /** Whether a request asks for one key, or for one place in the queue of a lock or an election. */
  private static boolean mayBeBrief(RangeRequest request) {
    return request.getRangeEnd().isEmpty()
        || request.getLimit() == 1 && request.getSortTarget() == RangeRequest.SortTarget.CREATE;
  }

  /** Answers, or waits for memory. */
  private void answer(Read read, Exchange exchange, Outcome outcome) {
    long bytes = counted(outcome, exchange, exchange.unread());
    if (bytes == 0) {
      Answers.give(exchange, outcome);
      return;
    }
    var giveBack = tryTake(read.effort, bytes);
    if (giveBack == null) {
      await(read, exchange, bytes);
    } else {
      answer(exchange, outcome, giveBack);
    }
  }

  /** Takes memory for a response, and returns what gives it back; null if there is none now. */
  private Runnable tryTake(Effort effort, long bytes) {
    if (effort == Effort.BRIEF && reserved.take(bytes)) {
      return () -> reserved.giveBack(bytes);
    }
    return unsent.tryTake(bytes) ? () -> unsent.giveBack(bytes) : null;
  }

  /** Reads the first keys of a range, as {@link RequestHandler#page} describes it. */
  void page(RangeRequest request, long maxBytes, Exchange exchange) {
    fromDisk(
        new Read(request, Effort.SHORT, (reader, _) -> reader.page(request, maxBytes)),
        exchange,
        0);
  }

  /**
   * Bytes that a response takes from the budget; 0 for a small one.
   *
   * @param unread as {@link Exchange#unread}
   */
  private long counted(Outcome outcome, Exchange exchange, int unread) {
    var response =
        outcome instanceof Outcome.Done(RangeResponse range)
            ? range
            : RangeResponse.getDefaultInstance();
    return response.getSerializedSize() + unread <= COUNTED_BYTES
        ? 0
        : Math.min(exchange.bytes(response), unsent.most());
  }

  /** Reads the range again when the budget has enough left. */
  private void await(Read read, Exchange exchange, long bytes) {
    int waiting = read.request.getSerializedSize();
    if (!unsent.take(bytes, waiting, exchange::gone, () -> fromDisk(read, exchange, bytes))) {
      refuse(exchange, ApiError.TOO_MANY_REQUESTS);
    }
  }

  /**
   * Reads the range on a thread of the pool. Any thread.
   *
   * @param held bytes that were taken from the budget for the response; 0 for none yet
   */
  private void fromDisk(Read read, Exchange exchange, long held) {
    Runnable task =
        () -> {
          try {
            answerFromDisk(read, exchange, held);
          } catch (RuntimeException e) {
            // Without an answer, the client would wait forever.
            unsent.giveBack(held);
            refuse(exchange, StoreReads.failure(node, e));
          }
        };
    boolean taken = held > 0 ? pool.resume(read.effort, task) : pool.offer(read.effort, task);
    if (!taken) {
      unsent.giveBack(held);
      refuse(exchange, ApiError.TOO_MANY_REQUESTS);
    }
  }

  private void answerFromDisk(Read read, Exchange exchange, long held) {
    boolean scarce = held == 0 && read.effort == Effort.SHORT && unsent.anyWaits();
    var outcome =
        read.work.read(node.member().orElseThrow().reader(), scarce ? COUNTED_BYTES : SHORT_BYTES);
    if (outcome == null && scarce) {
      await(read, exchange, Math.min(SHORT_BYTES, unsent.most()));
    } else if (outcome == null) {
      readLonger(read, exchange, held);
    } else {
      handOver(read, exchange, outcome, held);
    }
  }

  /** Goes on with more effort after a read has given up. */
  private void readLonger(Read read, Exchange exchange, long held) {
    if (read.effort == Effort.BRIEF) {
      fromDisk(Read.whole(read.request, Effort.SHORT), exchange, held);
    } else {
      unsent.giveBack(held);
      longReads.begin(read.request, exchange);
    }
  }

  /** Passes a response from the pool to the executor of its exchange, or waits for memory. */
  private void handOver(Read read, Exchange exchange, Outcome outcome, long held) {
    if (held > 0) {
      long kept = Math.min(held, counted(outcome, exchange, COUNTED_BYTES));
      exchange.executor().execute(() -> answer(exchange, outcome, () -> unsent.giveBack(kept)));
      unsent.giveBack(held - kept);
      return;
    }
    long bytes = counted(outcome, exchange, 0);
    if (bytes == 0) {
      exchange.executor().execute(() -> answer(read, exchange, outcome));
      return;
    }
    // Take the memory before the executor gets the response. Otherwise responses would pile up
    // there.
    var giveBack = tryTake(read.effort, bytes);
    if (giveBack == null) {
      await(read, exchange, bytes);
    } else {
      exchange.executor().execute(() -> answer(exchange, outcome, giveBack));
    }
  }

  /**
   * Starts a write that also reads, on the executor, once there is enough memory for its response.
   *
   * @param effort the first with which the response is measured
   * @param waiting size of the request
   * @param write gets the exchange to answer
   */
  void reserve(
      Length length, Effort effort, int waiting, Exchange exchange, Consumer<Exchange> write) {
    Runnable read =
        () -> {
          if (exchange.gone()) {
            return;
          }
          try {
            long bytes =
                length.measure(node.member().orElseThrow().reader(), maxWriteAnswer(), effort);
            if (bytes < 0) {
              var next = effort == Effort.BRIEF ? Effort.SHORT : Effort.LONG;
              reserve(length, next, waiting, exchange, write);
            } else {
              reserve(bytes, effort, waiting, exchange, write);
            }
          } catch (RuntimeException e) {
            refuse(exchange, StoreReads.failure(node, e));
          }
        };
    if (!pool.offer(effort, read)) {
      refuse(exchange, ApiError.TOO_MANY_REQUESTS);
    }
  }

  private void reserve(
      long length, Effort effort, int waiting, Exchange exchange, Consumer<Exchange> write) {
    if (length > maxWriteAnswer()) {
      refuse(exchange, ApiError.answerTooLong(length, maxWriteAnswer()));
      return;
    }
    if (length <= COUNTED_BYTES) {
      exchange.executor().execute(() -> reserveShort((int) length, waiting, exchange, write));
      return;
    }
    // The response exists twice for a while: as it is read and as it is sent.
    take(2 * length, effort, waiting, measured(exchange, length), write);
  }

  /** As {@link #reserve}, for a write whose response has at most {@link #COUNTED_BYTES} bytes. */
  void reserveShort(int length, int waiting, Exchange exchange, Consumer<Exchange> write) {
    if (exchange.unread() + length <= COUNTED_BYTES) {
      exchange.expect(length);
      write.accept(measured(exchange, length));
    } else {
      take(
          Math.max(length, WriteResponseSizes.LEAST),
          Effort.BRIEF,
          waiting,
          measured(exchange, length),
          write);
    }
  }

  private Exchange measured(Exchange exchange, long length) {
    return new MeasuredResponse(exchange, length, growth, patience);
  }

  private void take(
      long bytes, Effort effort, int waiting, Exchange exchange, Consumer<Exchange> write) {
    Consumer<Runnable> begin =
        giveBack ->
            exchange
                .executor()
                .execute(
                    () -> {
                      exchange.whenLeft(patience, giveBack);
                      write.accept(exchange);
                    });
    var taken = tryTake(effort, bytes);
    if (taken != null) {
      begin.accept(taken);
    } else if (!unsent.take(
        bytes, waiting, exchange::gone, () -> begin.accept(() -> unsent.giveBack(bytes)))) {
      refuse(exchange, ApiError.TOO_MANY_REQUESTS);
    }
  }

  /** Longest response to a write, in bytes of keys and values. */
  private long maxWriteAnswer() {
    return unsent.most() / 2;
  }

  private void answer(Exchange exchange, Outcome outcome, Runnable giveBack) {
    exchange.whenLeft(patience, giveBack);
    Answers.give(exchange, outcome);
  }

  private static void refuse(Exchange exchange, ApiError error) {
    exchange.executor().execute(() -> exchange.refuse(error));
  }
}
