package dev.kelvin.operator.facts;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Everything that was observed of one cluster in one round. Decisions are based only on this.
 *
 * @param wanted the part of the spec that decisions depend on
 * @param recorded what earlier rounds recorded in the status
 * @param statefulSet empty if there is none
 * @param pods pods that the StatefulSet selects, by ordinal
 * @param claims volume claims with the names that the StatefulSet gives them, by ordinal, with or
 *     without a pod
 * @param refusals recently refused writes that are not known to have succeeded since
 * @param unwritten child objects that are still to be written, and were not refused
 * @param upgrade what the upgrade to the operator's version waits for; empty if it waits for
 *     nothing
 * @param since since when the operator has handled the cluster without a break. A break is a
 *     restart of the operator, or a time in which the cluster was paused.
 * @param started when the KvCluster was created, or when its last hibernation ended
 * @param unavailableSince since when the status says that the cluster is not available
 * @param tls the TLS of the cluster
 * @param auth the users of the cluster
 * @param freshId a random number that is not 0 and was never used before. A step that creates a
 *     cluster uses it as the cluster ID.
 */
public record Facts(
    Wanted wanted,
    Recorded recorded,
    Optional<StatefulSet> statefulSet,
    List<Pod> pods,
    List<Claim> claims,
    List<Refusal> refusals,
    List<String> unwritten,
    String upgrade,
    Instant since,
    Instant started,
    Optional<Instant> unavailableSince,
    Tls tls,
    Auth auth,
    long freshId,
    Tasks tasks,
    Placement placement) {
  public Facts {
    pods = List.copyOf(pods);
    claims = List.copyOf(claims);
    refusals = List.copyOf(refusals);
    unwritten = List.copyOf(unwritten);
    if (freshId == 0) {
      throw new IllegalArgumentException("a fresh ID is not 0");
    }
  }

  public Optional<Pod> pod(int ordinal) {
    return pods.stream().filter(p -> p.ordinal() == ordinal).findFirst();
  }

  public Optional<Claim> claim(int ordinal) {
    return claims.stream().filter(c -> c.ordinal() == ordinal).findFirst();
  }
}
