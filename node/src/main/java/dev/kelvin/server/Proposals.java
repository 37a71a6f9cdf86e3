package dev.kelvin.server;

import com.google.common.primitives.Bytes;
import dev.kelvin.proto.journal.TxnAppendix;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.check.LongKeyQuota;
import dev.kelvin.server.check.WriteLoad;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Forecast;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out what a checked write costs, on the threads for reads if that depends on the store. It
 * refuses one that would hold up the applying thread, and lets the others wait for their turn.
 */
@NullMarked
final class Proposals {
  /** After a longer wait for its turn, too much can have changed since the forecast of a write. */
  private static final long MAX_FORECAST_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Node node;
  private final Admission admission;
  private final Submissions submissions;

  Proposals(Node node, Admission admission, Submissions submissions) {
    this.node = node;
    this.admission = admission;
    this.submissions = submissions;
  }

  /** Must be called on the executor of the exchange. */
  void add(Write write, Exchange exchange) {
    if (write.kind() == CommandKind.HOLD) {
      // The writes in the window may be waiting for the space that it frees.
      submit(write, Forecast.NONE, exchange);
      return;
    }
    long longKeyBytes = LongKeyQuota.cost(write.description());
    if (longKeyBytes == 0 && !Forecast.isNeeded(write.description())) {
      queue(write, Forecast.NONE, exchange, turn -> submit(write, Forecast.NONE, turn));
      return;
    }
    write
        .share()
        .decoded
        .hold(
            write.request().message(),
            exchange,
            held -> admitLongKeys(write, longKeyBytes, held, () -> foresee(write, held)));
  }

  /** The store measures the long keys only if its upper bound leaves no room. */
  private void admitLongKeys(Write write, long bytes, Exchange exchange, Runnable then) {
    var share = write.share();
    long maxBytes = share.limits().getMaxBytes();
    long takenBytes = node.member().map(member -> member.reader().longKeyBytes(false)).orElse(0L);
    if (bytes == 0 || share.longKeys.refusal(bytes, takenBytes, maxBytes) == null) {
      then.run();
      return;
    }
    share.store.wholeInPool(
        exchange,
        reader -> reader.longKeyBytes(true),
        exactBytes -> {
          var refusal = share.longKeys.refusal(bytes, exactBytes, maxBytes);
          if (refusal == null) {
            then.run();
          } else {
            exchange.refuse(refusal);
          }
        });
  }

  /** A member that lags would take a large range for a small one, so it catches up first. */
  private void foresee(Write write, Exchange exchange) {
    admission.barrier(
        write.share(),
        exchange,
        () ->
            forecast(write, Effort.BRIEF, exchange, forecast -> queue(write, forecast, exchange)));
  }

  private void forecast(Write write, Effort effort, Exchange exchange, Consumer<Forecast> then) {
    long maxKeys = effort == Effort.LONG ? WriteLoad.MAX_SCANNED_KEYS : effort.stepKeys;
    if (effort == Effort.BRIEF
        && write.description().keys().size() > maxKeys / Forecast.LOOKUP_KEYS) {
      forecast(write, Effort.LONG, exchange, then);
      return;
    }
    if (effort == Effort.LONG) {
      exchange.leaveWindow();
    }
    write
        .share()
        .store
        .inPool(
            effort,
            exchange,
            reader -> reader.forecast(write.description(), maxKeys),
            forecast -> {
              var refusal = WriteLoad.refusal(forecast);
              if (refusal != null) {
                exchange.refuse(refusal);
              } else if (forecast.compares().getScannedKeys() > maxKeys) {
                forecast(write, Effort.LONG, exchange, then);
              } else {
                then.accept(forecast);
              }
            });
  }

  private void queue(Write write, Forecast forecast, Exchange exchange) {
    long madeNanos = System.nanoTime();
    queue(
        write,
        forecast,
        exchange,
        turn -> {
          if (System.nanoTime() - madeNanos <= MAX_FORECAST_AGE_NANOS) {
            submit(write, forecast, turn);
          } else {
            forecast(write, Effort.BRIEF, turn, fresh -> submit(write, fresh, turn));
          }
        });
  }

  private static void queue(
      Write write, Forecast forecast, Exchange exchange, Consumer<Exchange> action) {
    var load = WriteLoad.of(write.description(), write.payload().length, forecast);
    write.share().write(write.request().message(), load, exchange, action);
  }

  private void submit(Write write, Forecast forecast, Exchange exchange) {
    var payload = write.payload();
    if (forecast.compares().getViolationsCount() > 0) {
      long incarnation = node.member().map(member -> member.replica().incarnation()).orElse(0L);
      var checked = forecast.compares().toBuilder().setIncarnation(incarnation).build();
      var appendix = TxnAppendix.newBuilder().setCheckedCompares(checked.toByteString()).build();
      payload = Bytes.concat(payload, appendix.toByteArray());
    }
    submissions.submit(write, payload, write.quotaBytes() + forecast.copiedBytes(), exchange);
  }
}
