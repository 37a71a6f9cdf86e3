package dev.kelvin.server.read;

import dev.kelvin.error.ApiError;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.store.model.Cancellation;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.NullMarked;

/**
 * Answers a request that has taken effect, but whose ranges are not read yet. They are measured one
 * step at a time on the threads of the pool, and then read while they are sent.
 */
@NullMarked
record LateRanges(
    Node node, ReadPool pool, Duration patience, Outcome.Unread ranges, Exchange exchange) {
  void resume() {
    if (!pool.resume(Effort.LONG, this::step)) {
      end(new Outcome.Failed(ApiError.TIMEOUT));
    }
  }

  private void step() {
    try {
      if (exchange.gone()) {
        end(new Outcome.Failed(ApiError.TIMEOUT));
      } else if (exchange.takesPieces()) {
        goOn(ranges.step(Effort.LONG.stepKeys));
      } else {
        end(exchange.charge(Cancellation.unless(exchange::gone, ranges::read)));
      }
    } catch (RangeCursor.GoneException | CancellationException lost) {
      end(new Outcome.Failed(ApiError.TIMEOUT));
    } catch (RuntimeException e) {
      end(new Outcome.Failed(StoreReads.failure(node, e)));
    }
  }

  private void goOn(RangeCursor.Progress progress) {
    if (progress.bytes() > StreamedResponse.MAX_BYTES) {
      end(new Outcome.Failed(ApiError.ANSWER_TOO_LONG));
    } else if (!progress.complete()) {
      resume();
    } else if (progress.bytes() == 0) {
      end(exchange.charge(ranges.outcome()));
    } else {
      // The exchange has the memory.
      send(new StreamedResponse(ranges, progress, pool, exchange.executor(), patience, () -> {}));
    }
  }

  private void send(StreamedResponse response) {
    // The lengths of nested messages grow with their gaps.
    if (response.bytes() + 2L * response.frame().getSerializedSize() > StreamedResponse.MAX_BYTES) {
      end(new Outcome.Failed(ApiError.ANSWER_TOO_LONG));
    } else {
      exchange.executor().execute(() -> exchange.done(response));
    }
  }

  private void end(Outcome outcome) {
    ranges.close();
    exchange.executor().execute(() -> Answers.give(exchange, outcome));
  }
}
