package dev.kelvin.transport;

import dev.kelvin.tls.Credential;
import dev.kelvin.tls.Pem;
import dev.kelvin.tls.Trust;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * What a port needs for TLS, made of the contents of its files at one time.
 *
 * @param digest digest of the certificate and of the trusted CAs
 * @param credential what the node shows to its clients
 * @param shown what it shows as a client itself
 * @param grpc for connections to a port that speaks gRPC
 * @param http for connections to the HTTP port
 * @param tcp for connections to a port with a protocol of its own
 * @param outgoing for connections from this node to others
 */
record TlsContexts(
    String digest,
    Credential credential,
    Credential shown,
    SslContext grpc,
    SslContext http,
    SslContext tcp,
    SslContext outgoing) {
  private static final String HTTP_2 = "h2";
  private static final String HTTP_1 = "http/1.1";

  /** The cipher suites of TLS 1.3. Their names say nothing of a key exchange. */
  private static final List<String> OF_TLS_1_3 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** A client that connects again in time need not show its certificate again. */
  private static final int SESSION_SECONDS = 600;

  private static final int SESSIONS = 1024;

  /**
   * @throws IOException if a file cannot be used; the message names it
   */
  static TlsContexts load(TlsSettings settings) throws IOException {
    // First, so that it is never the digest of files that are not in use yet.
    var digest = digest(settings);
    var credential = settings.own().read();
    var shown =
        settings.outgoing().equals(settings.own()) ? credential : settings.outgoing().read();
    boolean checked = settings.clients().trustedCa().isPresent();
    var revocations = Revocations.in(settings.clients().revocations());
    var clients =
        checked
            ? new TrustManager[] {new ClientTrust(settings.clients(), revocations)}
            : new TrustManager[0];
    // The other nodes make their certificates themselves, too.
    TrustManager[] nodes = {
      settings.selfSigned().isPresent()
          ? Trust.ofAll()
          : new NodeTrust(settings.clients().trustedCa(), revocations)
    };

    // Probes and Prometheus have no certificate. The HTTP server itself refuses their requests for
    // keys.
    var requested = checked ? ClientAuth.OPTIONAL : ClientAuth.NONE;
    var required = checked && !settings.clients().optional() ? ClientAuth.REQUIRE : requested;
    var tcp = forNetty(settings, context(credential, clients), false, required);
    CipherSuites.check(
        settings.cipherSuites().stream().map(TlsContexts::javaName).toList(), tcp.cipherSuites());
    return new TlsContexts(
        digest,
        credential,
        shown,
        // Clients of gRPC offer only HTTP/2. Others, such as curl, offer both, and look for health
        // and metrics.
        forNetty(settings, context(credential, clients), false, required, HTTP_1, HTTP_2),
        forNetty(settings, context(credential, clients), false, requested, HTTP_1),
        tcp,
        forNetty(settings, context(shown, nodes), true, ClientAuth.NONE, HTTP_2));
  }

  /** The time from which both certificates are valid. */
  Instant start() {
    return credential.start().isAfter(shown.start()) ? credential.start() : shown.start();
  }

  /** The time at which the first certificate expires. */
  Instant end() {
    return credential.end().isBefore(shown.end()) ? credential.end() : shown.end();
  }

  private static String digest(TlsSettings settings) throws IOException {
    var texts = new ArrayList<>(List.of(Pem.read(settings.own().certificate())));
    if (settings.clients().trustedCa().isPresent()) {
      texts.add(Pem.read(settings.clients().trustedCa().get()));
    }
    return Pem.digest(texts);
  }

  /**
   * Each use needs a context of its own, because a session must not be resumed under other rules.
   * Netty's builder is not used: it tests itself with an RSA key, which costs a start half a
   * second.
   */
  private static SSLContext context(Credential own, TrustManager[] others) throws IOException {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(own.keyManagers(), others, null);
      for (var sessions :
          List.of(context.getServerSessionContext(), context.getClientSessionContext())) {
        sessions.setSessionCacheSize(SESSIONS);
        sessions.setSessionTimeout(SESSION_SECONDS);
      }
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use TLS: " + e.getMessage(), e);
    }
  }

  private static SslContext forNetty(
      TlsSettings settings,
      SSLContext java,
      boolean outgoing,
      ClientAuth certificates,
      String... protocols) {
    return new JdkSslContext(
        java,
        outgoing,
        cipherSuites(settings.cipherSuites()),
        SupportedCipherSuiteFilter.INSTANCE,
        protocols.length == 0
            ? ApplicationProtocolConfig.DISABLED
            : new ApplicationProtocolConfig(
                Protocol.ALPN,
                SelectorFailureBehavior.NO_ADVERTISE,
                SelectedListenerFailureBehavior.ACCEPT,
                protocols),
        certificates,
        settings.protocols().toArray(String[]::new),
        false);
  }

  /** As in etcd, a list without suites of TLS 1.3 does not turn that version off. */
  private static List<String> cipherSuites(List<String> chosen) {
    if (chosen.isEmpty()) {
      return Http2SecurityUtil.CIPHERS;
    }
    var suites = new ArrayList<>(chosen.stream().map(TlsContexts::javaName).toList());
    if (suites.stream().noneMatch(OF_TLS_1_3::contains)) {
      suites.addAll(OF_TLS_1_3);
    }
    return suites;
  }

  /** etcd also accepts old names of two suites. */
  private static String javaName(String suite) {
    return suite.endsWith("_POLY1305") ? suite + "_SHA256" : suite;
  }
}
