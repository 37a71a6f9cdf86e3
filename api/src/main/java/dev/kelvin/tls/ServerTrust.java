package dev.kelvin.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Checks the certificates of servers. If a certificate is valid, but not for the host that was
 * asked for, the error names both.
 */
public final class ServerTrust extends ForwardingTrust {
  public ServerTrust(X509ExtendedTrustManager authorities) {
    super(authorities);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    // This check ignores the host, and the next one does not.
    checkServerTrusted(chain, type);
    try {
      super.checkServerTrusted(chain, type, engine);
    } catch (CertificateException e) {
      // Java has accepted the chain, but does not compare a name like my_etcd. grpc-java leaves the
      // port on such a name.
      var host = String.valueOf(engine.getPeerHost()).replaceFirst("^([^:]+):[0-9]+$", "$1");
      if (e.getCause() instanceof IllegalArgumentException
          && CertificateNames.hosts(chain[0]).stream()
              .anyMatch(name -> CertificateNames.matches(name, host))) {
        return;
      }
      var names = String.join(", ", CertificateNames.of(chain[0]));
      throw new CertificateException(
          "the certificate is for %s, not for %s (%s)"
              .formatted(names.isEmpty() ? "no host" : names, host, e.getMessage()));
    }
  }
}
