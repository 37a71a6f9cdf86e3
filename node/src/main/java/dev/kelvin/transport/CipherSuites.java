package dev.kelvin.transport;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/** Checks the option {@code --cipher-suites} against what Java allows. */
@NullMarked
final class CipherSuites {
  private static final Logger LOG = Logger.getLogger("kelvin.tls");

  /** etcd takes these suites. Java has switched them off, because they are weak. */
  private static final Set<String> WEAK =
      Set.of(
          "TLS_RSA_WITH_RC4_128_SHA",
          "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
          "TLS_RSA_WITH_AES_128_CBC_SHA",
          "TLS_RSA_WITH_AES_256_CBC_SHA",
          "TLS_RSA_WITH_AES_128_CBC_SHA256",
          "TLS_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
          "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
          "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA");

  private CipherSuites() {}

  /**
   * Warns of the weak suites that a port leaves out.
   *
   * @throws IOException for an unknown name, or if none of the chosen suites is allowed
   */
  static void check(List<String> chosen, List<String> allowed) throws IOException {
    var missing = chosen.stream().filter(suite -> !allowed.contains(suite)).toList();
    for (var suite : missing) {
      if (!WEAK.contains(suite) || missing.size() == chosen.size()) {
        throw new IOException(
            "--cipher-suites: Java does not allow %s; leave it out, or choose from %s"
                .formatted(suite, String.join(", ", Http2SecurityUtil.CIPHERS)));
      }
    }
    if (!missing.isEmpty()) {
      LOG.warnf(
          "--cipher-suites: Java does not allow %s; using the others", String.join(", ", missing));
    }
  }
}
