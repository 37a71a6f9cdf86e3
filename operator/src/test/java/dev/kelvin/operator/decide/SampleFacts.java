package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Facts;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Facts for the tests of other packages. */
@NullMarked
public final class SampleFacts {
  private SampleFacts() {}

  /** One pod keeps another history, one has another cluster's data, and one has none. */
  public static Facts ofThreeThatDisagree() {
    var given = Given.cluster(3);
    given.pod(0).otherHistories = List.of("revisions 5 to 9");
    given.pod(1).cluster = Given.CLUSTER + 1;
    given.pod(2).blank(2000);
    return given.facts();
  }
}
