package dev.kelvin.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** The TLS of a client: which servers it trusts, and the certificate that it shows to them. */
public final class ClientTls {
  private final X509ExtendedTrustManager servers;
  private final KeyManager[] keys;
  private final SSLContext context;

  private ClientTls(X509ExtendedTrustManager servers, KeyManager[] keys)
      throws GeneralSecurityException {
    this.servers = servers;
    this.keys = keys;
    context = SSLContext.getInstance("TLS");
    context.init(keys, new TrustManager[] {servers}, null);
  }

  /**
   * @param authorities PEM file with the CAs of the servers; empty for those that Java trusts
   * @param credential what the client shows to servers that ask for a certificate
   * @throws IOException if a file cannot be used; the message names it
   */
  public static ClientTls of(Optional<Path> authorities, Optional<Credential> credential)
      throws IOException {
    return of(new ServerTrust(Trust.in(authorities)), credential);
  }

  /** Makes the TLS of a client whose certificates are not in files. */
  public static ClientTls of(List<X509Certificate> authorities, Credential credential)
      throws IOException {
    return of(new ServerTrust(Trust.of(authorities)), Optional.of(credential));
  }

  /** Makes the TLS of a client that does not check the certificates of servers. */
  public static ClientTls trustingAll(Optional<Credential> credential) throws IOException {
    return of(new AnyServer(), credential);
  }

  private static ClientTls of(X509ExtendedTrustManager servers, Optional<Credential> credential)
      throws IOException {
    try {
      return new ClientTls(
          servers, credential.isPresent() ? credential.get().keyManagers() : new KeyManager[0]);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use TLS: " + e.getMessage(), e);
    }
  }

  /** Makes the engine for one connection that speaks HTTP/2. */
  public SSLEngine http2Engine(String host, int port) {
    var engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    var parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setApplicationProtocols(new String[] {"h2"});
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** The context for libraries that make their own connections. */
  public SSLContext context() {
    return context;
  }

  TrustManager servers() {
    return servers;
  }

  KeyManager[] keys() {
    return keys;
  }
}
