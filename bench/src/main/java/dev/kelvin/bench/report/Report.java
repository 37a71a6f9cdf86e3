package dev.kelvin.bench.report;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The results of a measurement. */
@NullMarked
public interface Report {
  /** For a terminal, with the targets. */
  String text();

  /** For the page of results. */
  String markdown();

  /** The plot of the ratios to etcd, if there are any. */
  Optional<String> svg();

  /** How many targets do not hold. */
  int missed();
}
