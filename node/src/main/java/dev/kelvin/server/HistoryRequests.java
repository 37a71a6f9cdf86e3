package dev.kelvin.server;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.DigestRequest;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.HistoryStatusRequest;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.RevisionAtRequest;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.check.Access;
import dev.kelvin.store.Reader;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.model.Standbys;
import java.security.SecureRandom;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Answers the calls for the past of a cluster, as {@link RequestHandler} does those for keys. */
@NullMarked
public final class HistoryRequests {

  /** The longest value of most clusters. A page with a longer one takes more memory afterwards. */
  private static final int USUAL_VALUE_BYTES = 1536 << 10;

  private static final long PROCESS_ID = new SecureRandom().nextLong();

  private final Node node;
  private final RequestHandler requests;

  public HistoryRequests(Node node, RequestHandler requests) {
    this.node = node;
    this.requests = requests;
  }

  /** Adds the time to a position that was read before. */
  public static HistoryStatus stamped(HistoryStatus status) {
    return status.toBuilder()
        .setNow(status.getNow().toBuilder().setTimeMillis(System.currentTimeMillis()))
        .build();
  }

  /** The same, with what guards the cluster. */
  static HistoryStatus stamped(HistoryStatus status, Access access) {
    return stamped(status.toBuilder().setGuard(access.guard()).build());
  }

  public void status(HistoryStatusRequest request, Exchange exchange) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () ->
                requests
                    .store(exchange)
                    .read(
                        exchange,
                        reader ->
                            new Outcome.Done(stamped(reader.historyStatus(), requests.access()))));
  }

  public void revisionAt(RevisionAtRequest request, Exchange exchange) {
    read(request, 0, exchange, rows -> rows.revisionAt(request.getTimeMillis()));
  }

  public void versions(VersionsRequest request, Exchange exchange) {
    if (request.getKey().isEmpty()) {
      exchange.refuse(ApiError.EMPTY_KEY);
    } else {
      requests.hold(
          request.getSerializedSize(),
          exchange,
          held -> read(request, pageBytes(), held, rows -> visible(rows, held).versions(request)));
    }
  }

  public void events(EventsRequest request, Exchange exchange) {
    requests.hold(
        request.getSerializedSize(),
        exchange,
        held -> read(request, Past.PAGE_BYTES, held, rows -> visible(rows, held).events(request)));
  }

  private TenantHistory visible(Past rows, Exchange exchange) {
    return new TenantHistory(rows, requests.access().firstRevision(exchange.caller()));
  }

  /** A backup without a login still gets the change that closes the cluster, for its standbys. */
  public void changes(ChangesRequest request, Exchange exchange) {
    read(
        request.getProcessId() == PROCESS_ID ? AuthStatusRequest.getDefaultInstance() : request,
        pageBytes(),
        exchange,
        rows -> {
          long nowMillis = System.currentTimeMillis();
          var refusal = requests.access().refusal(request, exchange.caller());
          return signed(
              refusal == null
                  ? rows.changes(request, nowMillis)
                  : rows.changesWhileOpen(request, nowMillis).orElse(new Outcome.Failed(refusal)));
        });
  }

  private static Outcome signed(Outcome outcome) {
    return outcome instanceof Outcome.Done(ChangesResponse page)
        ? new Outcome.Done(page.toBuilder().setProcessId(PROCESS_ID).build())
        : outcome;
  }

  public void digest(DigestRequest request, Exchange exchange) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () ->
                requests
                    .store(exchange)
                    .wholeInPool(
                        exchange,
                        reader ->
                            request.getKeysRevision() == 0
                                ? new Outcome.Done(stamped(reader.digest(), requests.access()))
                                : reader.digest(request.getKeysRevision())));
  }

  private long pageBytes() {
    return (long) Past.PAGE_BYTES
        + Math.min(USUAL_VALUE_BYTES, requests.limits().maxRequestBytes());
  }

  private void read(
      MessageLite request, long bytes, Exchange exchange, Function<Past, Outcome> work) {
    Function<Reader, Outcome> checked =
        reader -> {
          var outcome = reader.history(work);
          // The rights must be at least as new as the data.
          var refusal = requests.access().refusal(request, exchange.caller());
          return refusal == null ? outcome : new Outcome.Failed(refusal);
        };
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () ->
                requests.reserve(
                    bytes,
                    exchange,
                    reserved ->
                        requests
                            .store(exchange)
                            .inPool(
                                Effort.SHORT,
                                reserved,
                                reader -> reserved.charge(checked.apply(reader)))));
  }

  public void hold(HoldRequest request, Exchange exchange) {
    var payload =
        request.toBuilder()
            .setTimeMillis(System.currentTimeMillis())
            .setDestination(Standbys.destination(request.getDestination()))
            .build()
            .toByteArray();
    // No entry of a later format may get into the log of a cluster that has not switched.
    requests.hold(
        payload.length,
        exchange,
        held ->
            requests
                .admission()
                .linearizable(
                    request,
                    held,
                    () ->
                        requests
                            .writes()
                            .propose(
                                CommandKind.HOLD,
                                request,
                                payload,
                                hasJournal() ? null : ApiError.OLD_FORMAT,
                                held)));
  }

  private boolean hasJournal() {
    return node.member().filter(member -> Journals.isOn(member.reader().journal())).isPresent();
  }
}
