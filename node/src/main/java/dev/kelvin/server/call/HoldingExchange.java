package dev.kelvin.server.call;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Reservation;
import dev.kelvin.store.model.Outcome;

/** A request that holds memory until it is answered or dropped. */
public record HoldingExchange(Exchange exchange, Reservation memory) implements ForwardingExchange {
  /** A queue that finds the client gone can drop the request without an answer. */
  @Override
  public boolean gone() {
    boolean gone = exchange.gone();
    if (gone) {
      memory.close();
    }
    return gone;
  }

  @Override
  public void done(Outcome outcome) {
    memory.close();
    exchange.done(outcome);
  }

  @Override
  public boolean takesPieces() {
    return exchange.takesPieces();
  }

  @Override
  public void done(StreamedResponse answer) {
    memory.close();
    exchange.done(answer);
  }

  @Override
  public void refuse(ApiError error) {
    memory.close();
    exchange.refuse(error);
  }
}
