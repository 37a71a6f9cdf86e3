package dev.kelvin.store.model;

import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Ends the scans of a thread when the client for which it reads has gone. */
@NullMarked
public final class Cancellation {
  private static final ScopedValue<BooleanSupplier> GONE = ScopedValue.newInstance();

  private Cancellation() {}

  /**
   * Reads for a client.
   *
   * @throws CancellationException if a scan finds it gone
   */
  public static <T> T unless(BooleanSupplier gone, Supplier<T> read) {
    return ScopedValue.where(GONE, gone).call(read::get);
  }

  /** For scans to call from time to time. */
  public static void check() {
    if (GONE.isBound() && GONE.get().getAsBoolean()) {
      throw new CancellationException("the client has gone");
    }
  }
}
