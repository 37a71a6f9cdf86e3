package dev.kelvin.server;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Pool;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmResponse;
import dev.kelvin.proto.etcdserverpb.AlarmType;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.HashRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.check.CheckedRead;
import dev.kelvin.server.check.RequestChecks;
import dev.kelvin.server.read.RangeRead;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Outcome;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests that only read, from this member's store. The methods must be called on the
 * executor of the exchange, and do not block.
 */
@NullMarked
public final class Reads {
  private final Access access;
  private final Admission admission;

  Reads(Access access, Admission admission) {
    this.access = access;
    this.admission = admission;
  }

  public void range(RangeRequest range, Exchange exchange) {
    var request = admission.open(range, exchange);
    read(request, exchange, checked -> RangeRead.whole(request.share().ranges, range, checked));
  }

  /**
   * Reads the first keys of a range, as {@link Reader#cursor} describes it.
   *
   * @param maxBytes the page ends when its keys and values reach this size
   */
  public void page(RangeRequest range, long maxBytes, Exchange exchange) {
    var request = admission.open(range, exchange);
    read(
        request,
        exchange,
        checked ->
            new RangeRead(request.share().ranges, range, () -> maxBytes, Pool.RESPONSES, checked)
                .start());
  }

  private void read(Request<RangeRequest> request, Exchange exchange, Consumer<Exchange> action) {
    var range = request.message();
    read(request, range.getSerializable(), RequestChecks.range(range), exchange, action);
  }

  /**
   * Runs an action at a time at which the client may read the keys.
   *
   * @param fault error of the request; null for none
   */
  void read(
      Request<?> request,
      boolean serializable,
      @Nullable ApiError fault,
      Exchange exchange,
      Consumer<Exchange> action) {
    var error = admission.admit(exchange, serializable);
    if (error == null) {
      error = fault;
    }
    if (error == null) {
      error = Admission.readRefusal(request, exchange);
    }
    var share = request.share();
    if (error != null) {
      exchange.refuse(error);
    } else if (serializable) {
      checkedRead(request, exchange, action);
    } else {
      share.decoded.hold(
          request.message(),
          exchange,
          held -> admission.primaryBarrier(share, held, () -> checkedRead(request, held, action)));
    }
  }

  /**
   * Runs an action if the client may read. Its right is checked again if users change meanwhile.
   */
  private void checkedRead(Request<?> request, Exchange exchange, Consumer<Exchange> action) {
    if (admission.isIncompleteCopy() && !namesRevision(request.message())) {
      exchange.refuse(ApiError.INCOMPLETE_COPY);
      return;
    }
    var state = access.state();
    if (!state.enabled()) {
      action.accept(exchange);
      return;
    }
    var refusal = access.refusal(request.description(), exchange.caller());
    if (refusal == null) {
      action.accept(new CheckedRead(request.message(), exchange, access, state));
    } else {
      exchange.refuse(refusal);
    }
  }

  /** The migration itself reads so. */
  private static boolean namesRevision(MessageLite request) {
    return request instanceof RangeRequest range && range.getRevision() > 0;
  }

  public void hash(HashKVRequest request, Exchange exchange) {
    hash(request, exchange, reader -> reader.hash(request));
  }

  /** Hashes everything that this node has applied. */
  public void hash(HashRequest request, Exchange exchange) {
    hash(request, exchange, Reader::hash);
  }

  private void hash(MessageLite message, Exchange exchange, Function<Reader, Outcome> work) {
    var error = admission.admit(exchange, false);
    if (error != null) {
      exchange.refuse(error);
      return;
    }
    var request = admission.open(message, exchange);
    admission.require(request, exchange, () -> request.share().store.wholeInPool(exchange, work));
  }

  void alarms(AlarmRequest request, Exchange exchange) {
    var store = admission.open(request, exchange).share().store;
    admission.linearizable(
        request, exchange, () -> store.read(exchange, reader -> alarms(request, reader)));
  }

  private static Outcome alarms(AlarmRequest request, Reader reader) {
    var response =
        AlarmResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(reader.revision()));
    for (var alarm : reader.alarms()) {
      if (request.getAlarm() == AlarmType.NONE || request.getAlarmValue() == alarm.type()) {
        response.addAlarms(alarm.toMember());
      }
    }
    return new Outcome.Done(response.build());
  }
}
