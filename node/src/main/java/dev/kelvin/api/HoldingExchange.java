package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.Outcome;
import java.util.concurrent.atomic.AtomicBoolean;

/** A request that holds memory until it is answered or dropped. */
final class HoldingExchange implements ForwardingExchange {
  private final Exchange exchange;
  private final Runnable giveBack;
  private final AtomicBoolean over = new AtomicBoolean();

  /**
   * @param giveBack runs once, on any thread
   */
  HoldingExchange(Exchange exchange, Runnable giveBack) {
    this.exchange = exchange;
    this.giveBack = giveBack;
  }

  private void end() {
    if (!over.getAndSet(true)) {
      giveBack.run();
    }
  }

  @Override
  public Exchange exchange() {
    return exchange;
  }

  /** A queue that finds the client gone drops the request without an answer. */
  @Override
  public boolean gone() {
    boolean gone = exchange.gone();
    if (gone) {
      end();
    }
    return gone;
  }

  @Override
  public void done(Outcome outcome) {
    end();
    exchange.done(outcome);
  }

  @Override
  public void done(StreamedResponse answer) {
    end();
    exchange.done(answer);
  }

  @Override
  public void refuse(ApiError error) {
    end();
    exchange.refuse(error);
  }

  @Override
  public boolean takesPieces() {
    return exchange.takesPieces();
  }
}
