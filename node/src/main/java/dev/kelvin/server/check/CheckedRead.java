package dev.kelvin.server.check;

import com.google.protobuf.MessageLite;
import dev.kelvin.auth.AuthState;
import dev.kelvin.error.ApiError;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ForwardingExchange;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.store.model.Outcome;

/**
 * A read whose client had the right to read when it began. If users or roles change before the
 * response is sent, the right is checked again. Otherwise the client could get keys that were
 * written after it had lost the right.
 *
 * @param checked users and roles when the read began
 */
public record CheckedRead(MessageLite request, Exchange exchange, Access access, AuthState checked)
    implements ForwardingExchange {
  private ApiError refusal() {
    return access.state() == checked ? null : access.refusal(request, caller());
  }

  @Override
  public void done(Outcome outcome) {
    var refusal = refusal();
    if (refusal == null) {
      exchange.done(outcome);
    } else {
      exchange.refuse(refusal);
    }
  }

  @Override
  public boolean takesPieces() {
    return exchange.takesPieces();
  }

  @Override
  public void done(StreamedResponse answer) {
    var refusal = refusal();
    if (refusal == null) {
      exchange.done(answer);
    } else {
      answer.close();
      exchange.refuse(refusal);
    }
  }
}
