package dev.kelvin.bench.report;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Results of Kelvin alone, which have no plot. */
@NullMarked
public record TableReport(Table table, int missed) implements Report {
  @Override
  public String text() {
    return table.text();
  }

  @Override
  public String markdown() {
    return table.markdown();
  }

  @Override
  public Optional<String> svg() {
    return Optional.empty();
  }
}
