package dev.kelvin.transport;

import dev.kelvin.tls.CertificateNames;
import dev.kelvin.tls.ForwardingTrust;
import dev.kelvin.tls.Trust;
import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;

/**
 * Checks the certificates of clients: who has signed them, whether they are revoked, their names,
 * and the address from which they are shown.
 */
final class ClientTrust extends ForwardingTrust {
  private final ClientRules rules;
  private final Revocations revocations;

  /**
   * @throws IOException if a file cannot be used; the message names it
   */
  ClientTrust(ClientRules rules, Revocations revocations) throws IOException {
    super(Trust.in(rules.trustedCa()));
    this.rules = rules;
    this.revocations = revocations;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    try {
      super.checkClientTrusted(chain, type, engine);
    } catch (CertificateException refusal) {
      RefusalAlerts.send(engine, refusal);
      throw refusal;
    }
    check(chain);
    if (rules.sameAddress()) {
      ClientAddress.check(chain[0], engine.getPeerHost());
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    super.checkClientTrusted(chain, type, socket);
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    super.checkClientTrusted(chain, type);
    check(chain);
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    revocations.check(chain);
    var own = chain[0];
    var commonNames = rules.commonNames();
    if (!commonNames.isEmpty() && !commonNames.contains(CommonName.of(own))) {
      throw new CertificateException(
          "the certificate is of " + own.getSubjectX500Principal() + ", which is not allowed");
    }
    var names = CertificateNames.of(own);
    var hostnames = rules.hostnames();
    if (!hostnames.isEmpty()
        && hostnames.stream()
            .noneMatch(host -> names.stream().anyMatch(n -> CertificateNames.matches(n, host)))) {
      throw new CertificateException("the certificate is for " + names + ", which is not allowed");
    }
  }
}
