package dev.kelvin.owner;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** The {@link Usage} of all owners that this member knows. Thread-safe. */
@NullMarked
public final class Ledger {
  public static final Ledger PROCESS = new Ledger(System::nanoTime);

  private final LongSupplier clock;
  private final long epochNanos;
  private final Usage own;
  private final Map<Owner, Usage> usages = new ConcurrentHashMap<>();

  public Ledger(LongSupplier clock) {
    this.clock = clock;
    epochNanos = clock.getAsLong();
    own = new Usage(Owner.MEMBER, clock, epochNanos);
  }

  /** That of {@link Owner#MEMBER}. It is not among {@link #all}. */
  public Usage own() {
    return own;
  }

  public Usage open(Owner owner) {
    return usages.computeIfAbsent(owner, _ -> new Usage(owner, clock, epochNanos));
  }

  public void close(Owner owner) {
    usages.remove(owner);
  }

  public List<Usage> all() {
    return List.copyOf(usages.values());
  }
}
