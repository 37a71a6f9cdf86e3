package dev.kelvin.transport;

import dev.kelvin.tls.CertificateNames;
import dev.kelvin.tls.Trust;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The TLS of a port, or of several ports with the same certificates. A port without TLS has an
 * object of this class, too, which changes nothing.
 */
public final class PortTls implements AutoCloseable {
  /** For ports without TLS from which nothing is relayed. */
  public static final PortTls NONE = new PortTls(null, null, null, null);

  private final TlsSettings settings;
  private final TlsFiles files;

  /** Each port has its own, so that other nodes do not wait for a crowd of clients. */
  private final Executor handshakes;

  private final BiConsumer<SocketAddress, String> mistakes;
  private final RelayMark relayMark;
  private volatile BooleanSupplier loginNeeded = () -> false;

  private PortTls(
      TlsSettings settings,
      TlsFiles files,
      BiConsumer<SocketAddress, String> mistakes,
      RelayMark relayMark) {
    this.settings = settings;
    this.files = files;
    handshakes = settings == null ? null : HandshakeSteps.threads(settings.clients().sameAddress());
    this.mistakes = mistakes;
    this.relayMark = relayMark;
  }

  /**
   * Reads the certificates.
   *
   * @param settings empty for a port without TLS
   * @param mistakes is told of clients that are not admitted, and why
   * @throws java.io.UncheckedIOException if a file cannot be used; the message names it
   */
  public static PortTls open(
      Optional<TlsSettings> settings, BiConsumer<SocketAddress, String> mistakes) {
    return settings
        .map(s -> new PortTls(s, new TlsFiles(s).watched(), mistakes, new RelayMark()))
        .orElseGet(() -> new PortTls(null, null, null, new RelayMark()));
  }

  public boolean isOn() {
    return settings != null;
  }

  /** Whether clients may do without TLS. */
  public boolean isOptional() {
    return !isOn() || settings.optional();
  }

  /** Whether clients have to show a certificate. */
  public boolean checksClients() {
    return isOn() && settings.clients().trustedCa().isPresent();
  }

  /** Sets how the port learns whether clients have to log in. Until then, they do not. */
  public void loginNeededWhile(BooleanSupplier needed) {
    loginNeeded = needed;
  }

  /** Whether a client with TLS and without a certificate is refused now. */
  public boolean needsCertificate() {
    return checksClients()
        && !(settings.clients().optional() && (isOptional() || loginNeeded.getAsBoolean()));
  }

  /** Returns the certificate that a port has accepted from a client; empty for none. */
  public static List<X509Certificate> clientCertificate(Channel connection) {
    var tls = connection.pipeline().get(SslHandler.class);
    try {
      return tls == null
          ? List.of()
          : Stream.of(tls.engine().getSession().getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }

  /**
   * Whether a certificate that this peer port has accepted is a node's. One that could be an
   * application's must be for the host of a member. Reads a file.
   */
  public boolean isOfNode(List<X509Certificate> chain, List<String> memberHosts) {
    var rules = settings.clients();
    if (!rules.commonNames().isEmpty()
        || !rules.hostnames().isEmpty()
        || rules.applicationCa().isEmpty()) {
      return true;
    }
    try {
      var names = CertificateNames.of(chain.getFirst());
      return memberHosts.stream()
              .anyMatch(
                  host -> names.stream().anyMatch(name -> CertificateNames.matches(name, host)))
          || !isTrusted(chain, rules.applicationCa());
    } catch (IOException | CertificateException e) {
      return false;
    }
  }

  private static boolean isTrusted(List<X509Certificate> chain, Optional<Path> authorities)
      throws IOException {
    var trust = Trust.in(authorities);
    try {
      trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }

  /**
   * Whether this peer port accepts certificates of applications, as their CA has signed the node's.
   */
  public boolean admitsApplications() {
    return checksClients() && !isOfNode(files.contexts().shown().chain(), List.of());
  }

  /** Whether this peer port takes connections only with the certificate of a node. */
  public boolean admitsOnlyNodes() {
    return checksClients()
        && !settings.optional()
        && settings.plain().isEmpty()
        && !admitsApplications();
  }

  /** The time at which the first certificate expires; empty without TLS. */
  public Optional<Instant> end() {
    return isOn() ? Optional.of(files.contexts().end()) : Optional.empty();
  }

  /** Returns a digest of the certificate and the trusted CAs in use; empty without TLS. */
  public String digest() {
    return isOn() ? files.contexts().digest() : "";
  }

  /**
   * Puts TLS before the handlers of a gRPC server. grpc-java gets the decrypted bytes, and takes
   * the connection for one without TLS. Its own TLS cannot read certificates again, and takes no
   * plaintext beside it.
   */
  public GrpcInternals.Negotiator before(GrpcInternals.Negotiator grpc) {
    return isOn() ? grpc.after((next, _) -> entry(files.contexts().grpc(), next)) : grpc;
  }

  /**
   * Returns the first handler of a connection to the HTTP port; empty without TLS. It always lets
   * clients without TLS pass. The HTTP server shows them only what is for everybody.
   */
  public Optional<ChannelHandler> httpEntry() {
    return isOn()
        ? Optional.of(
            new TlsEntry(
                files.contexts().http(), _ -> true, null, false, null, handshakes, mistakes))
        : Optional.empty();
  }

  /** Returns the mark of connections from the client port to the HTTP port. */
  public Optional<RelayMark> relayMark() {
    return Optional.ofNullable(relayMark);
  }

  /** Returns the first handler of a connection to a plain TCP port; empty without TLS. */
  public Optional<ChannelHandler> tcpEntry() {
    return isOn() ? Optional.of(entry(files.contexts().tcp(), null)) : Optional.empty();
  }

  private ChannelHandler entry(SslContext tls, ChannelHandler next) {
    return new TlsEntry(
        tls,
        settings::isOptionalAt,
        settings.clients().optional() ? this::needsCertificate : null,
        settings.clients().namesUsers(),
        next,
        handshakes,
        mistakes);
  }

  /** The context for connections to other nodes. Must not be called without TLS. */
  public SslContext outgoing() {
    return new RenewedContext(() -> files.contexts().outgoing());
  }

  @Override
  public void close() {
    if (isOn()) {
      files.close();
    }
  }
}
