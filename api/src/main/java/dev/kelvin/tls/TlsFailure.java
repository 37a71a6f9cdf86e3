package dev.kelvin.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;

/** Explains why TLS failed, in words that help more than the exception's. */
public final class TlsFailure {
  private TlsFailure() {}

  /** Returns a clause, such as "the certificate is of an unknown CA". */
  public static String reason(Throwable failure) {
    var first = failure;
    while (first.getCause() != null) {
      first = first.getCause();
    }
    var said = first.getMessage() == null ? first.toString() : first.getMessage();
    return switch (first) {
      case CertificateExpiredException _ -> "the certificate has expired (" + said + ")";
      case CertificateNotYetValidException _ -> "the certificate is not valid yet (" + said + ")";
      case CertPathBuilderException _ -> "the certificate is of an unknown CA";
      default -> ofOtherSide(said);
    };
  }

  /** The other side names only the kind of its alert (RFC 8446, 6.2). */
  private static String ofOtherSide(String said) {
    if (said.contains("fatal alert: certificate_required")
        || said.contains("fatal alert: bad_certificate")) {
      return "the other side wants a certificate that it trusts";
    }
    if (said.contains("fatal alert: certificate_expired")) {
      return "the other side says that the certificate has expired or is not valid yet";
    }
    if (said.contains("fatal alert: certificate_unknown")
        || said.contains("fatal alert: unknown_ca")) {
      return "the other side does not trust the certificate";
    }
    // The first text is Java's, and the second one is Netty's.
    return said.contains("Unsupported or unrecognized SSL message")
            || said.startsWith("not an SSL/TLS record")
        ? "the other side speaks no TLS"
        : said;
  }
}
