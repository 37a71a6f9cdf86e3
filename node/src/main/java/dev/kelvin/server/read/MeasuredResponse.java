package dev.kelvin.server.read;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Reservation;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ForwardingExchange;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A request whose response was measured before it is built. The data can grow in between, above all
 * on a member that lags. The growth is reserved until the client has the response.
 */
final class MeasuredResponse implements ForwardingExchange {
  private final Exchange exchange;
  private final long measuredBytes;
  private final Reservation growth;
  private final Duration patience;

  /** Guarded by this. */
  private boolean answered;

  /** What waits until the client has left; null if nothing does. Used only on the executor. */
  private List<Runnable> whenLeft;

  MeasuredResponse(Exchange exchange, long measuredBytes, Reservation growth, Duration patience) {
    this.exchange = exchange;
    this.measuredBytes = measuredBytes;
    this.growth = growth;
    this.patience = patience;
  }

  @Override
  public Exchange exchange() {
    return exchange;
  }

  @Override
  public Outcome charge(Outcome outcome) {
    long size = outcome instanceof Outcome.Done(var response) ? response.getSerializedSize() : 0;
    long grown = size - measuredBytes;
    return grown <= ResponseLimits.FREE_BYTES || take(grown)
        ? outcome
        : new Outcome.Failed(ApiError.ANSWER_TOO_LONG);
  }

  /** A write can time out while its response is built. After a full disk, it is built again. */
  private synchronized boolean take(long bytes) {
    return !answered && growth.admit(Math.max(0, bytes - growth.bytes()));
  }

  /** Ends the growth, and returns whether there was any. */
  private synchronized boolean answer() {
    answered = true;
    return growth.bytes() > 0;
  }

  /** Takes several actions. */
  @Override
  public void whenLeft(Duration time, Runnable action) {
    if (whenLeft != null) {
      whenLeft.add(action);
      return;
    }
    var actions = new ArrayList<>(List.of(action));
    whenLeft = actions;
    exchange.whenLeft(
        time,
        () -> {
          whenLeft = null;
          actions.forEach(Runnable::run);
        });
  }

  @Override
  public void done(Outcome outcome) {
    if (answer()) {
      whenLeft(patience, growth::close);
    }
    exchange.done(outcome);
  }

  @Override
  public boolean takesPieces() {
    return exchange.takesPieces();
  }

  @Override
  public void done(StreamedResponse answer) {
    // Twice the measured size is reserved.
    long grown = answer.heldBytes() - 2 * measuredBytes;
    if (grown > ResponseLimits.FREE_BYTES && !take(grown)) {
      answer.close();
      refuse(ApiError.ANSWER_TOO_LONG);
      return;
    }
    if (answer()) {
      whenLeft(patience, growth::close);
    }
    exchange.done(answer);
  }

  @Override
  public void refuse(ApiError error) {
    growth.close();
    exchange.refuse(error);
  }
}
