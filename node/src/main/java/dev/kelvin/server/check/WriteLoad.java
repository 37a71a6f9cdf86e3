package dev.kelvin.server.check;

import dev.kelvin.error.ApiError;
import dev.kelvin.owner.Work;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.request.CompareCosts;
import dev.kelvin.request.Description;
import dev.kelvin.request.Keys;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.text.Bytes;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a write makes every member do.
 *
 * @param putBytes the keys and values that it puts, also those that it does not carry
 * @param workNanos an estimate of the work, from the log to the store
 */
@NullMarked
public record WriteLoad(long putBytes, long workNanos) {
  /** For the compares over ranges of one transaction, which a member scans if it has to. */
  public static final long MAX_SCANNED_KEYS = 1_000_000;

  /** For the stored values that one write copies or compares on the applying thread. */
  private static final long MAX_STORED_BYTES = 32 << 20;

  /** What a part counts whose size can change on its way: a range, or a value that is copied. */
  private static final int UNKNOWN_KEYS = 200;

  /** A member scans the range of a compare only if very much has changed since its check. */
  private static final int SCANS_PER_FALLBACK = 16;

  public static WriteLoad of(Description write, int payloadBytes, Forecast forecast) {
    long carriedBytes =
        write.sum(
            keys ->
                keys.isWrite() && keys.part() instanceof PutRequest put
                    ? put.getKey().size() + put.getValue().size()
                    : 0);
    long scannedKeys = forecast.compares().getScannedKeys() / SCANS_PER_FALLBACK;
    long storedBytes = forecast.copiedBytes() + forecast.comparedBytes();
    return new WriteLoad(
        carriedBytes + forecast.copiedBytes(),
        Math.max(write.sum(WriteLoad::workNanos), Work.ofChanges(1, 0))
            + Work.ofChanges(0, payloadBytes + storedBytes)
            + Work.ofKeys(0, scannedKeys));
  }

  private static long workNanos(Keys keys) {
    return (keys.isWrite() ? Work.ofChanges(1, 0) : Work.ofKeys(1, 0))
        + Work.ofKeys(0, keys.isRange() || keys.copiesValue() ? UNKNOWN_KEYS : 0);
  }

  /** Returns the error for a write that would hold up the applying thread whatever is stored. */
  public static @Nullable ApiError refusal(Description write, Limits limits) {
    int most = limits.maxTxnOps();
    return write.keys().size() <= most || CompareCosts.scanning(write).size() <= most
        ? null
        : ApiError.invalidArgument(
            ("a transaction can have %d different compares over ranges (--max-txn-ops), nested ones"
                    + " included: compare wider ranges, or split it")
                .formatted(most));
  }

  /** Returns the error for a write that would hold up the applying thread now. */
  public static @Nullable ApiError refusal(Forecast forecast) {
    if (forecast.compares().getScannedKeys() > MAX_SCANNED_KEYS) {
      return ApiError.invalidArgument(
          ("the compares of a transaction that writes can cover %d keys together: compare fewer or"
                  + " narrower ranges, or one key that every writer of the range changes")
              .formatted(MAX_SCANNED_KEYS));
    }
    long bytes = forecast.copiedBytes() + forecast.comparedBytes();
    return bytes <= MAX_STORED_BYTES
        ? null
        : ApiError.invalidArgument(
            ("the request copies (ignore_value) or compares %s of stored values, and one request can"
                    + " have %s: split it, or compare revisions instead")
                .formatted(Bytes.size(bytes), Bytes.size(MAX_STORED_BYTES)));
  }
}
