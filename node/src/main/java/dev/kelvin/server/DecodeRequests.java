package dev.kelvin.server;

import dev.kelvin.kubernetes.ObjectView;
import dev.kelvin.memory.Pool;
import dev.kelvin.proto.console.DecodeRequest;
import dev.kelvin.proto.console.DecodeResponse;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import org.jspecify.annotations.NullMarked;

/**
 * Decodes values of Kubernetes for the console. The client sends the values, so it learns nothing
 * that it could not read.
 */
@NullMarked
public final class DecodeRequests {
  /** More than the console shows of a value. */
  private static final int MAX_CHARACTERS = 128 << 10;

  /** The fields of an object take up to about this many times its length. */
  private static final long EXPANSION = 16;

  private final RequestHandler requests;

  public DecodeRequests(RequestHandler requests) {
    this.requests = requests;
  }

  public void decode(DecodeRequest request, Exchange exchange) {
    var refusal = requests.admission().admit(exchange, true);
    if (refusal != null) {
      exchange.refuse(refusal);
      return;
    }
    requests.hold(
        request.getSerializedSize(),
        exchange,
        held -> requests.admission().require(request, held, () -> decodeInPool(request, held)));
  }

  private void decodeInPool(DecodeRequest request, Exchange exchange) {
    long maxBytes = requests.memory().pool(Pool.RESPONSES).maxBytes() / 4;
    requests.reserve(
        Math.min(EXPANSION * request.getSerializedSize(), maxBytes),
        exchange,
        reserved ->
            requests
                .store(exchange)
                .inPool(
                    Effort.LONG,
                    reserved,
                    _ -> reserved.charge(new Outcome.Done(response(request)))));
  }

  private static DecodeResponse response(DecodeRequest request) {
    var view = new ObjectView(request.getSecrets(), request.getManagedFields(), MAX_CHARACTERS);
    var shown =
        request.hasPreviousValue()
            ? view.difference(request.getPreviousValue(), request.getValue())
            : view.yaml(request.getValue());
    var response = DecodeResponse.newBuilder();
    shown.ifPresent(
        each ->
            response
                .setText(each.text())
                .setSecrets(each.secrets())
                .setManagedFields(each.managedFields()));
    return response.build();
  }
}
