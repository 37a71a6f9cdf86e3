package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Facts;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reports data that members have set aside because the cluster went on from another history. */
@NullMarked
public final class OtherHistories {
  public static final String REASON = "OtherHistory";

  private OtherHistories() {}

  /** A sentence for each folder with such data. */
  public static List<String> of(Facts facts) {
    return facts.pods().stream()
        .flatMap(
            pod ->
                pod.node().stream()
                    .flatMap(node -> node.history().others().stream())
                    .map(
                        sentence ->
                            "%s keeps writes that the cluster lacks (%s)"
                                .formatted(facts.wanted().pod(pod.ordinal()), sentence)))
        .toList();
  }

  /** Adds what to do about them. */
  public static String withAdvice(String histories) {
    return histories
        + ": copy what you need, and then delete the folder; until then the member keeps its volume, unless its Kubernetes node is lost";
  }

  static Optional<Trouble> risk(View view) {
    var histories = of(view.facts());
    return histories.isEmpty()
        ? Optional.empty()
        : Optional.of(new Trouble(REASON, withAdvice(String.join(", ", histories))));
  }
}
