package dev.kelvin.store.read;

import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.journal.CheckedCompares;
import dev.kelvin.request.CompareCosts;
import dev.kelvin.request.Description;
import dev.kelvin.request.Keys;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.scan.DatabaseSource;
import org.jspecify.annotations.NullMarked;

/** Makes the {@link Forecast} of a write. */
@NullMarked
public final class Forecasts {
  private Forecasts() {}

  /** As {@link dev.kelvin.store.Reader#forecast}. */
  public static Forecast of(DatabaseSource state, Description request, long maxKeys) {
    var checked = CheckedCompares.newBuilder().setRevision(state.revision());
    for (var compare : CompareCosts.scanning(request)) {
      check(state, compare, maxKeys, checked);
    }
    return new Forecast(
        request.sum(keys -> keys.copiesValue() ? valueBytes(state, keys) : 0),
        request.sum(keys -> comparedBytes(state, keys)),
        checked.build());
  }

  private static long comparedBytes(DatabaseSource state, Keys keys) {
    return keys.part() instanceof Compare compare
            && !keys.isRange()
            && CompareCosts.ordersValue(compare)
        ? valueBytes(state, keys)
        : 0;
  }

  private static long valueBytes(DatabaseSource state, Keys keys) {
    var version = state.at(keys.key(), state.revision());
    return version == null ? 0 : state.valueSize(version);
  }

  private static void check(
      DatabaseSource state, Compare compare, long maxKeys, CheckedCompares.Builder checked) {
    var compares = new Compares(state, state.revision());
    long keys = checked.getScannedKeys() + Forecast.LOOKUP_KEYS;
    long violations = 0;
    try (var scan =
        state.scan(compare.getKey(), Ranges.end(compare.getRangeEnd()), state.revision())) {
      while (keys <= maxKeys && scan.next()) {
        if (state.retired()) {
          throw new RangeCursor.GoneException();
        }
        var version = scan.version();
        keys++;
        if (CompareCosts.readsValue(compare, version.valueBytes())) {
          keys += Forecast.LOOKUP_KEYS + Forecast.keysOf(state.valueSize(version));
        }
        violations += compares.holds(compare, version) ? 0 : 1;
      }
    }
    checked.addViolations(violations).setScannedKeys(keys);
  }
}
