package dev.kelvin.transport;

import dev.kelvin.error.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Lists of revoked certificates. */
record Revocations(Collection<? extends CRL> lists) {
  /**
   * @param file empty if no certificate is revoked
   * @throws IOException if the file cannot be used; the message names it
   */
  static Revocations in(Optional<Path> file) throws IOException {
    if (file.isEmpty()) {
      return new Revocations(List.of());
    }
    try {
      var bytes = Files.readAllBytes(file.get());
      var lists =
          CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(bytes));
      if (!lists.isEmpty()) {
        return new Revocations(lists);
      }
    } catch (IOException e) {
      throw new IOException(
          "cannot read " + file.get() + ": " + FileErrors.reason(file.get(), e), e);
    } catch (CertificateException | CRLException e) {
      throw new IOException(file.get() + ": the revocation list is damaged: " + e.getMessage(), e);
    }
    throw new IOException(file.get() + " has no revocation list");
  }

  /**
   * @throws CertificateException if a certificate is revoked
   */
  void check(X509Certificate[] chain) throws CertificateException {
    for (var certificate : chain) {
      if (lists.stream().anyMatch(list -> list.isRevoked(certificate))) {
        throw new CertificateException(
            "the certificate with serial number %x is revoked"
                .formatted(certificate.getSerialNumber()));
      }
    }
  }
}
