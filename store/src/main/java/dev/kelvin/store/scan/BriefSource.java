package dev.kelvin.store.scan;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.ReadBudget;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.StoreException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The current state of a database, for a read that gives up at the end of its budget. */
@NullMarked
public final class BriefSource implements Source {
  private static final class SpentException extends RuntimeException {
    private static final long serialVersionUID = 1;

    SpentException() {
      super(null, null, false, false);
    }
  }

  private final DatabaseSource rows;
  private long keysLeft;

  private BriefSource(DatabaseSource rows, long keysLeft) {
    this.rows = rows;
    this.keysLeft = keysLeft;
  }

  /**
   * Returns the result of a read, or null if the budget is not enough.
   *
   * @param known as in {@link DatabaseSource#brief}
   */
  public static @Nullable Outcome read(
      CachedDatabase database,
      Supplier<@Nullable Meta> known,
      ReadBudget budget,
      Function<Source, @Nullable Outcome> work) {
    try (var rows = DatabaseSource.brief(database, known, budget.memoryOnly())) {
      return work.apply(new BriefSource(rows, budget.keys()));
    } catch (SpentException _) {
      return null;
    } catch (StoreException e) {
      if (budget.memoryOnly() && e.isIncomplete()) {
        return null;
      }
      throw e;
    }
  }

  private void spend(long keys) {
    keysLeft -= keys;
    if (keysLeft < 0) {
      throw new SpentException();
    }
  }

  private void seek(long revision) {
    boolean history = revision < rows.revision() || !rows.meta().indexed();
    spend(history && rows.memoryOnly() ? Integer.MAX_VALUE : Forecast.LOOKUP_KEYS);
  }

  private void spendOnValue(Version version) {
    if (version.value() == null) {
      // A row of 0.1.0 does not tell how long its value is.
      int bytes = version.valueBytes() < 0 ? RangeCursor.SHORT_BYTES : version.valueBytes();
      spend(Forecast.LOOKUP_KEYS + Forecast.keysOf(bytes));
    }
  }

  @Override
  public long revision() {
    return rows.revision();
  }

  @Override
  public long compact() {
    return rows.compact();
  }

  @Override
  public RevisionSkips skips() {
    return rows.skips();
  }

  @Override
  public @Nullable Version at(ByteString key, long revision) {
    seek(revision);
    return rows.at(key, revision);
  }

  @Override
  public Scan scan(ByteString from, @Nullable ByteString end, long revision) {
    seek(revision);
    var scan = rows.scan(from, end, revision);
    return new Scan() {
      @Override
      public boolean next() {
        boolean found = scan.next();
        spend(found ? 1 + Forecast.keysOf(scan.key().size()) : 0);
        return found;
      }

      @Override
      public ByteString key() {
        return scan.key();
      }

      @Override
      public Version version() {
        return scan.version();
      }

      @Override
      public void close() {
        scan.close();
      }
    };
  }

  @Override
  public Version withValue(Version version) {
    spendOnValue(version);
    return rows.withValue(version);
  }

  @Override
  public List<Version> withValues(List<Version> versions) {
    versions.forEach(this::spendOnValue);
    return rows.withValues(versions);
  }

  @Override
  public Version cached(ByteString key, Version version) {
    return rows.cached(key, version);
  }
}
