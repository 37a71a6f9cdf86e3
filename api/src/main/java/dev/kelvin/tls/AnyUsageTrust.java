package dev.kelvin.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.NullMarked;

/**
 * Ignores the key usage of the other side's own certificate, as Go does. Many certificates that
 * were made for etcd lack digitalSignature. The extended key usage and the usage of CAs still
 * count.
 */
@NullMarked
final class AnyUsageTrust extends ForwardingTrust {
  AnyUsageTrust(X509ExtendedTrustManager authorities) {
    super(authorities);
  }

  private static X509Certificate[] anyUsage(X509Certificate[] chain) {
    var shown = chain.clone();
    if (shown.length > 0) {
      shown[0] = AnyUsageCertificate.of(shown[0]);
    }
    return shown;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    super.checkServerTrusted(anyUsage(chain), type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    super.checkServerTrusted(anyUsage(chain), type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    super.checkServerTrusted(anyUsage(chain), type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    super.checkClientTrusted(anyUsage(chain), type, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    super.checkClientTrusted(anyUsage(chain), type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    super.checkClientTrusted(anyUsage(chain), type);
  }
}
