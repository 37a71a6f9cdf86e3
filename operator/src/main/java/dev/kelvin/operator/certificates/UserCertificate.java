package dev.kelvin.operator.certificates;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Keeps the certificate of a user one that the nodes accept. */
@NullMarked
final class UserCertificate {
  private UserCertificate() {}

  /**
   * Returns the present certificate, or a new one if that is due. It comes with the CAs that the
   * nodes trust. It moves to a new CA only after the nodes have, because all of them trust it then.
   * Empty if a new one is needed, and the nodes do not trust the CA yet.
   */
  static Optional<CertificateFiles> of(
      Optional<CertificateFiles> present,
      String user,
      CertificateFiles nodes,
      Optional<CertificateFiles> authority,
      Instant now) {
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
        return Optional.of(files.trusting(trusted));
      }
    }
    return issuer.map(ca -> OwnAuthority.issue(ca, user, List.of(), now).trusting(trusted));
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
