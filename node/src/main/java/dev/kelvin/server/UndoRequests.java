package dev.kelvin.server;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.journal.UndoPinCommand;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.proto.undo.UndoResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.server.undo.Undo;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.trace.Trace;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Answers the steps of undos and imports. Their transactions take the way of the client's own, and
 * so have its rights, its limits and its name.
 */
@NullMarked
public final class UndoRequests {
  /** What a decoded entry of a file takes beside its bytes. */
  private static final int ENTRY_BYTES = 128;

  private final Node node;
  private final RequestHandler requests;

  public UndoRequests(Node node, RequestHandler requests) {
    this.node = node;
    this.requests = requests;
  }

  public void step(UndoRequest request, Exchange exchange) {
    var refusal = Undo.sizeRefusal(request);
    if (refusal != null) {
      exchange.refuse(refusal);
      return;
    }
    requests.hold(
        request.getSerializedSize()
            + ENTRY_BYTES * request.getFile().getEntriesCount()
            + Long.BYTES * request.getRevisionsCount(),
        exchange,
        held ->
            requests
                .admission()
                .linearizable(
                    request,
                    held,
                    () -> requests.reserve(Undo.STEP_BYTES, held, ready -> read(request, ready))));
  }

  private void read(UndoRequest request, Exchange exchange) {
    var undo =
        new Undo(request, exchange.caller(), requests.access(), requests.limits(), this::roomBytes);
    requests
        .store(exchange)
        .inPool(
            Effort.LONG,
            exchange,
            reader -> undo.read(reader, System.currentTimeMillis()),
            result -> {
              switch (result) {
                case Undo.Refused(var error) -> exchange.refuse(error);
                case Undo.Step step ->
                    Answers.guarded(exchange, () -> pin(request, step, exchange));
              }
            });
  }

  private long roomBytes(long revision) {
    return node.member().map(member -> member.roomBytes().applyAsLong(revision)).orElse(0L);
  }

  private void pin(UndoRequest request, Undo.Step step, Exchange exchange) {
    var pin = step.pin();
    if (pin == null) {
      write(step, exchange);
      return;
    }
    var pinned =
        new InnerExchange<>(
            exchange.executor(),
            exchange.caller(),
            UndoPinCommand.class,
            _ -> write(step, exchange),
            exchange::refuse);
    requests.writes().propose(CommandKind.UNDO_PIN, request, pin.toByteArray(), null, pinned);
  }

  private void write(Undo.Step step, Exchange exchange) {
    var txn = step.txn();
    if (txn == null) {
      answer(step.response(), exchange);
      return;
    }
    var trace = exchange.trace().ofOwnWrite();
    Consumer<TxnResponse> applied =
        done -> {
          trace.done(new Outcome.Done(done));
          trace.end();
          var response = step.response().toBuilder().addRevisions(done.getHeader().getRevision());
          answer(done.getSucceeded() ? response.build() : step.retry(), exchange);
        };
    Consumer<ApiError> refused =
        error -> {
          trace.refused(error);
          trace.end();
          if (error.equals(ApiError.LEASE_NOT_FOUND)) {
            answer(step.retry(), exchange);
          } else {
            exchange.refuse(error);
          }
        };
    var written =
        new InnerExchange<>(
            exchange.executor(), exchange.caller(), TxnResponse.class, applied, refused) {
          @Override
          public Trace trace() {
            return trace;
          }
        };
    requests.writes().txn(txn, txn.toByteArray(), written);
  }

  private static void answer(UndoResponse response, Exchange exchange) {
    Answers.give(exchange, exchange.charge(new Outcome.Done(response)));
  }
}
