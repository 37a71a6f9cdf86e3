package dev.kelvin.operator.observe;

import dev.kelvin.operator.certificates.Authorities;
import dev.kelvin.operator.certificates.CertificateFiles;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.PodTls;
import dev.kelvin.operator.crd.IssuerReference;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Slip;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.facts.Tls.Certificates;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Translates what was fetched about the TLS of a cluster into facts. */
final class TlsFacts {
  private TlsFacts() {}

  static Tls of(Observation seen) {
    var cluster = seen.cluster();
    var secrets = seen.secrets();
    var effective = Effective.of(cluster);
    boolean own = effective.ownAuthority();
    var trouble = taken(cluster, secrets).or(() -> own ? Optional.empty() : refused(seen));
    boolean complete =
        effective.issuer().isEmpty() || CertificateFiles.usable(secrets.clientSource()).isPresent();
    Optional<CertificateFiles> source =
        trouble.isEmpty() && complete
            ? CertificateFiles.usable(secrets.source())
            : Optional.empty();
    return new Tls(
        effective.tlsMode(),
        seen.statefulSet() == null ? Mode.OFF : PodTls.of(seen.statefulSet()),
        seen.pods().stream().map(PodTls::of).collect(Collectors.toSet()),
        own,
        trouble.orElse(""),
        source.map(files -> source(files, secrets.authorities(), secrets.marks(cluster))),
        CertificateFiles.usable(secrets.nodes())
            .map(files -> issued(files, secrets, effective.certificate().isEmpty())),
        areInUse(seen),
        effective
            .issuer()
            .map(IssuerReference::kind)
            .filter(kind -> kind.endsWith("ClusterIssuer"))
            .isPresent());
  }

  /** The reason why the operator must not write a Secret; empty if it may write all of them. */
  private static Optional<String> taken(KvCluster cluster, Secrets secrets) {
    var effective = Effective.of(cluster);
    return Stream.of(
            effective.ownAuthority() ? secrets.source() : null,
            effective.certificate().isEmpty() ? secrets.clients() : null,
            secrets.nodes())
        .filter(s -> s != null && !Children.isOf(cluster, s))
        .findFirst()
        .map(
            s ->
                "Secret %s is there already, and is not this cluster's: give the KvCluster another name, or delete that Secret"
                    .formatted(s.getMetadata().getName()));
  }

  /**
   * The reason why nodes cannot use the certificate that somebody else provides; empty if they can,
   * or if cert-manager has yet to make it.
   */
  private static Optional<String> refused(Observation seen) {
    var effective = Effective.of(seen.cluster());
    if (effective.issuer().isPresent() && !seen.secrets().certManager()) {
      return Optional.of("cert-manager is not installed, but spec.tls.issuerRef needs it");
    }
    if (seen.secrets().source() == null) {
      return effective.certificate().map("there is no Secret "::concat);
    }
    return unfit(seen, effective.replicas());
  }

  /** A certificate that names each pod can lack the one that a replacement adds. */
  static Optional<Slip> withoutSpare(Observation seen) {
    var effective = Effective.of(seen.cluster());
    var names = Children.names(seen.cluster());
    return effective
        .certificate()
        .filter(_ -> refused(seen).isEmpty() && unfit(seen, effective.replicas() + 1).isPresent())
        .map(
            secret ->
                new Slip(
                    "SpareNotCertified",
                    "no member can get a new volume or leave a failed Kubernetes node, because the certificate in the Secret %s is not for the spare pod: add the name %s"
                        .formatted(secret, names.host(names.pod(effective.replicas())))));
  }

  /** Why the provided certificate cannot serve so many pods. */
  private static Optional<String> unfit(Observation seen, int pods) {
    var names = Children.names(seen.cluster());
    try {
      CertificateFiles.of(seen.secrets().source())
          .check(IntStream.range(0, pods).mapToObj(names::pod).map(names::host).toList());
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e.getMessage());
    }
  }

  private static Certificates source(
      CertificateFiles files, Authorities authorities, Map<String, String> marks) {
    var credential = files.credential();
    var digests = authorities.digests();
    return new Certificates(
        digests, digests, marks.get(Names.ORIGIN), credential.start(), credential.end());
  }

  /**
   * The certificates that nodes get. Their origin is empty if that of applications is missing or
   * has another one, so that both are made anew.
   *
   * @param both whether applications are to have one
   */
  private static Certificates issued(CertificateFiles files, Secrets secrets, boolean both) {
    var origin = annotation(secrets.nodes(), Names.ORIGIN);
    var issuers = issuers(secrets.nodes());
    boolean complete =
        CertificateFiles.usable(secrets.clients()).isPresent()
            && origin.equals(annotation(secrets.clients(), Names.ORIGIN))
            && issuers.equals(issuers(secrets.clients()));
    var credential = files.credential();
    return new Certificates(
        files.authorities().digests(),
        issuers,
        complete || !both ? origin : "",
        credential.start(),
        credential.end());
  }

  private static Set<String> issuers(Secret secret) {
    return Set.copyOf(List.of(annotation(secret, Names.ISSUERS).split(",")));
  }

  private static String annotation(Secret secret, String name) {
    return Optional.ofNullable(secret.getMetadata().getAnnotations())
        .map(annotations -> annotations.get(name))
        .orElse("");
  }

  /** Whether all nodes with TLS that answer use the certificate that their pods mount. */
  private static boolean areInUse(Observation seen) {
    if (seen.secrets().nodes() == null) {
      return false;
    }
    try {
      var digest = CertificateFiles.digest(seen.secrets().nodes());
      return seen.pods().stream()
          .filter(pod -> PodTls.of(pod) != Mode.OFF)
          .map(pod -> seen.answers().get(pod.getMetadata().getUid()))
          .allMatch(a -> !(a instanceof NodeStatus n) || n.certificates().equals(digest));
    } catch (IOException e) {
      return false;
    }
  }
}
