package dev.kelvin.operator.tenant;

import dev.kelvin.operator.certificates.CertificateFiles;
import dev.kelvin.operator.certificates.OwnAuthority;
import dev.kelvin.operator.tenant.Obstacle.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Keeps the certificate of a tenant's user one that the nodes accept. */
final class TenantCertificate {
  private TenantCertificate() {}

  /**
   * Returns the present certificate, or a new one if that is due. It comes with the CAs that the
   * nodes trust. It moves to a new CA only after the nodes have, because all of them trust it then.
   */
  static CertificateFiles of(
      Optional<CertificateFiles> present,
      String user,
      CertificateFiles nodes,
      Optional<CertificateFiles> authority,
      Instant now)
      throws Obstacle {
    var trusted = nodes.authorities();
    var issuer = authority.filter(ca -> trusted.digests().containsAll(ca.authorities().digests()));
    var accepted = present.filter(files -> names(files, user) && files.isFrom(trusted));
    if (accepted.isPresent()) {
      var files = accepted.get();
      boolean due =
          issuer
              .map(CertificateFiles::authorities)
              .filter(ca -> isOld(files, now) || (nodes.isFrom(ca) && !files.isFrom(ca)))
              .isPresent();
      if (!due) {
        return files.trusting(trusted);
      }
    }
    if (issuer.isEmpty()) {
      throw new Obstacle(Reason.CertificatePending, "the nodes do not trust the cluster's CA yet");
    }
    return OwnAuthority.issue(issuer.get(), user, List.of(), now).trusting(trusted);
  }

  private static boolean names(CertificateFiles files, String user) {
    return files
        .credential()
        .chain()
        .getFirst()
        .getSubjectX500Principal()
        .getName()
        .equals("CN=" + user);
  }

  /** Whether two thirds of its life are over. */
  private static boolean isOld(CertificateFiles files, Instant now) {
    var certificate = files.credential().chain().getFirst();
    var end = certificate.getNotAfter().toInstant();
    var life = Duration.between(certificate.getNotBefore().toInstant(), end);
    return now.isAfter(end.minus(life.dividedBy(3)));
  }
}
