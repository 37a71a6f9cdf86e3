package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Member;
import dev.kelvin.operator.facts.Placement.Domains;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Reports a majority of the voters on one Kubernetes node or in one zone, if it can be avoided. */
@NullMarked
final class Crowding {
  /** With fewer domains or fewer voters, the loss of some domain always costs the quorum. */
  private static final int MIN_SPREAD = 3;

  private Crowding() {}

  static Optional<Trouble> risk(View view) {
    var placement = view.facts().placement();
    return risk(view, placement.nodes(), "MajorityOnOneNode", "on the Kubernetes node")
        .or(() -> risk(view, placement.zones(), "MajorityInOneZone", "in the zone"));
  }

  private static Optional<Trouble> risk(View view, Domains domains, String reason, String where) {
    var voters = view.voters();
    var byDomain =
        voters.stream()
            .map(Member::ordinal)
            .filter(domains.ofPods()::containsKey)
            .sorted()
            .collect(Collectors.groupingBy(domains.ofPods()::get));
    var all = new HashSet<>(domains.usable());
    all.addAll(byDomain.keySet());
    if (voters.size() < MIN_SPREAD || all.size() < MIN_SPREAD) {
      return Optional.empty();
    }
    return byDomain.entrySet().stream()
        .filter(domain -> domain.getValue().size() >= View.majority(voters.size()))
        .findFirst()
        .map(
            domain ->
                new Trouble(
                    reason, message(view, domain.getValue(), where + " " + domain.getKey())));
  }

  private static String message(View view, List<Integer> ordinals, String where) {
    int last = ordinals.getLast();
    return "a majority of its voters (%s) is %s, whose loss would cost the quorum: while all members are healthy, delete the pod %s%s, so that it is scheduled elsewhere"
        .formatted(
            ordinals.stream().map(view::pod).collect(Collectors.joining(", ")),
            where,
            view.pod(last),
            view.wanted().ephemeral()
                ? ""
                : " (and first the claim %s, if its volume cannot move)"
                    .formatted(view.claim(last)));
  }
}
