package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Tls.Certificates;
import dev.kelvin.operator.facts.Tls.Mode;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Has certificates for nodes and applications made, and renewed long before they expire.
 *
 * <p>If there is a new CA, everybody first trusts the old and the new one. Only when all nodes do
 * so, new certificates come from the new CA. The old CA stays trusted until these are renewed, too.
 */
final class Certification implements Concern {
  /** The reason of conditions while the certificates that the spec asks for cannot be had. */
  static final String UNUSABLE = "CertificatesUnusable";

  /** Waits while there are no certificates although the spec asks for TLS. */
  static final Concern MISSING = Certification::missing;

  /** How long a silent node can hold up certificates of a new CA. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @Override
  public Optional<Step> next(View view) {
    var tls = view.facts().tls();
    // Pods that are to give up TLS still mount certificates.
    boolean needed =
        tls.wanted() != Mode.OFF || (tls.template() != Mode.OFF && tls.issued().isEmpty());
    if (!needed || !tls.trouble().isEmpty()) {
      return Optional.empty();
    }
    if (tls.own() && tls.source().filter(s -> !s.isDue(view.now())).isEmpty()) {
      return Optional.of(new Step.CreateAuthority());
    }
    if (tls.source().isEmpty()) {
      return Optional.empty();
    }
    var source = tls.source().get();
    if (tls.issued().isEmpty()) {
      return Optional.of(new Step.ApplyCertificates(true));
    }
    var issued = tls.issued().get();
    if (!issued.authorities().containsAll(source.authorities())) {
      return Optional.of(new Step.ApplyCertificates(false));
    }
    boolean sameIssuers = issued.issuers().equals(source.issuers());
    // If only the operator's CA changes, the present certificates are still good. If somebody else
    // adds or removes a CA, the Secrets have to follow.
    boolean due =
        !issued.origin().equals(source.origin())
            || (tls.own() ? issued.isDue(view.now()) : !sameIssuers);
    boolean sameTrust = sameIssuers && issued.authorities().equals(source.authorities());
    // Nodes do not read files with an expired certificate, so they would never trust a new CA.
    boolean expired = view.now().isAfter(issued.end());
    return due && (sameTrust || areInUse(view, issued) || expired)
        ? Optional.of(new Step.ApplyCertificates(true))
        : Optional.empty();
  }

  /**
   * Whether the nodes use the issued certificates, and so trust every CA that they are to trust. A
   * node that has been silent for long is not waited for, because it may never come back. If it
   * does, its pod mounts the newest files within minutes. But if most nodes are silent, the cause
   * may be the operator's own connection.
   */
  private static boolean areInUse(View view, Certificates issued) {
    // Without their Secret, new pods of applications cannot start.
    boolean urgent = issued.origin().isEmpty();
    var pods = view.facts().pods();
    var silentSince =
        pods.stream()
            .flatMap(
                pod ->
                    pod.answer() instanceof Answer.Unreachable(var since)
                        ? Stream.of(since)
                        : Stream.empty())
            .toList();
    return view.facts().tls().inUse()
        && silentSince.size() < View.majority(pods.size())
        && (urgent || silentSince.stream().allMatch(s -> s.plus(PATIENCE).isBefore(view.now())));
  }

  private static Optional<Step> missing(View view) {
    var tls = view.facts().tls();
    if (tls.wanted() == Mode.OFF || tls.issued().isPresent()) {
      return Optional.empty();
    }
    if (!tls.trouble().isEmpty()) {
      return View.wait(UNUSABLE, "%s", tls.trouble());
    }
    return tls.own()
        ? View.wait("CertificatesMissing", "the certificates are not written yet")
        : View.wait(
            "CertificatesMissing",
            "waiting for cert-manager, of which kubectl describe certificate %s-node says more",
            view.wanted().name());
  }

  /**
   * The TLS that the pod template is to have. Nodes with and without TLS cannot connect to each
   * other. So a cluster that changes from one to the other has nodes in between that take both.
   */
  static Mode mode(View view) {
    var tls = view.facts().tls();
    if (tls.template() == Mode.OFF && tls.issued().isEmpty()) {
      return Mode.OFF;
    }
    var set = view.facts().statefulSet();
    // While a StatefulSet is replaced, there is no template, and only the pods tell what they have.
    boolean stays = set.isPresent() && tls.template() == tls.wanted();
    // Until its controller has seen the template, there may be new pods with an older one.
    boolean fits =
        set.stream().allMatch(s -> s.settled() && tls.template().fits(tls.wanted()))
            && tls.pods().stream().allMatch(tls.wanted()::fits);
    return stays || fits ? tls.wanted() : Mode.OPTIONAL;
  }

  /** What is wrong with the certificates, or will soon be. */
  static Optional<Trouble> trouble(View view) {
    var tls = view.facts().tls();
    if (tls.wanted() == Mode.OFF) {
      return Optional.empty();
    }
    if (!tls.trouble().isEmpty()) {
      return Optional.of(new Trouble(UNUSABLE, tls.trouble()));
    }
    return tls.issued()
        .filter(issued -> issued.isEnding(view.now()))
        .map(
            issued ->
                new Trouble(
                    "CertificatesExpire",
                    "the certificates expire at %s, and no new ones are there"
                        .formatted(issued.end())));
  }
}
