package dev.kelvin.app.options;

import dev.kelvin.transport.ClientRules;
import dev.kelvin.transport.CredentialFiles;
import dev.kelvin.transport.SelfSigned;
import dev.kelvin.transport.TlsSettings;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses the options for TLS. Refuses those that have no effect without another one, and addresses
 * whose scheme contradicts the certificates. The options mean the same as in etcd. So the one for
 * trusted CAs also makes certificates of clients necessary.
 */
final class TlsOptionParser {
  /** The newest comes first. */
  private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /** In the data directory. etcd, too, keeps the certificates there that it makes. */
  private static final String MADE = "fixtures";

  /** The options with addresses of peer ports. */
  private static final ServerOption[] PEER_ADDRESSES = {
    ServerOption.LISTEN_PEER,
    ServerOption.ADVERTISE_PEER,
    ServerOption.JOIN,
    ServerOption.INITIAL_CLUSTER
  };

  private final OptionParser options;
  private final ListenAddresses listen;

  TlsOptionParser(OptionParser options, ListenAddresses listen) {
    this.options = options;
    this.listen = listen;
  }

  /** The TLS of the ports for clients; empty if they have none. */
  Optional<TlsSettings> client() {
    var source = source(ServerOption.CERT_FILE, ServerOption.AUTO_TLS);
    needs(ServerOption.CERT_FILE, ServerOption.KEY_FILE);
    needs(ServerOption.KEY_FILE, ServerOption.CERT_FILE);
    needs(ServerOption.TRUSTED_CA_FILE, source);
    needs(ServerOption.CLIENT_CERT_AUTH, ServerOption.TRUSTED_CA_FILE);
    needs(ServerOption.CLIENT_CERT_OPTIONAL, ServerOption.TRUSTED_CA_FILE);
    needs(ServerOption.CLIENT_CRL_FILE, ServerOption.TRUSTED_CA_FILE);
    needs(ServerOption.CLIENT_CERT_ALLOWED_CN, ServerOption.TRUSTED_CA_FILE);
    needs(ServerOption.CLIENT_CERT_ALLOWED_HOSTNAME, ServerOption.TRUSTED_CA_FILE);
    refuseBoth(ServerOption.CLIENT_CERT_ALLOWED_CN, ServerOption.CLIENT_CERT_ALLOWED_HOSTNAME);
    if (!given(source(ServerOption.PEER_CERT_FILE, ServerOption.PEER_AUTO_TLS))) {
      needs(ServerOption.TLS_OPTIONAL, source);
    }
    var tls =
        settings(
            files(ServerOption.CERT_FILE, ServerOption.KEY_FILE),
            Optional.empty(),
            source == ServerOption.AUTO_TLS
                ? Optional.of(selfSigned("client", listen.clients(), ServerOption.ADVERTISE_CLIENT))
                : Optional.empty(),
            new ClientRules(
                file(ServerOption.TRUSTED_CA_FILE),
                file(ServerOption.CLIENT_CRL_FILE),
                names(ServerOption.CLIENT_CERT_ALLOWED_CN),
                names(ServerOption.CLIENT_CERT_ALLOWED_HOSTNAME),
                false,
                !options.get(ServerOption.CLIENT_CERT_AUTH, "false"::equals),
                given(ServerOption.CLIENT_CERT_OPTIONAL),
                Optional.empty()),
            plain(ServerOption.LISTEN_CLIENT),
            false);
    // A proxy with a certificate of its own can stand before a node without TLS. The HTTP port
    // always takes connections without TLS, too.
    refuseHttps(
        tls,
        source,
        ServerOption.LISTEN_CLIENT,
        ServerOption.LISTEN_HTTP,
        ServerOption.LISTEN_METRICS,
        ServerOption.LISTEN_CACHE,
        ServerOption.LISTEN_JSON);
    if (plain(ServerOption.LISTEN_CLIENT).isEmpty()) {
      refuseHttp(tls, source, ServerOption.LISTEN_CLIENT, ServerOption.ADVERTISE_CLIENT);
    }
    refuseHttp(tls, source, ServerOption.LISTEN_CACHE, ServerOption.LISTEN_JSON);
    return tls;
  }

  /** The TLS of the port for other nodes; empty if it has none. */
  Optional<TlsSettings> peer() {
    var source = source(ServerOption.PEER_CERT_FILE, ServerOption.PEER_AUTO_TLS);
    needs(ServerOption.PEER_CERT_FILE, ServerOption.PEER_KEY_FILE);
    needs(ServerOption.PEER_KEY_FILE, ServerOption.PEER_CERT_FILE);
    needs(ServerOption.PEER_CLIENT_CERT_FILE, ServerOption.PEER_CLIENT_KEY_FILE);
    needs(ServerOption.PEER_CLIENT_KEY_FILE, ServerOption.PEER_CLIENT_CERT_FILE);
    needs(ServerOption.PEER_CLIENT_CERT_FILE, ServerOption.PEER_CERT_FILE);
    // No CA signs the certificates that nodes make for themselves.
    needs(ServerOption.PEER_TRUSTED_CA_FILE, ServerOption.PEER_CERT_FILE);
    needs(ServerOption.PEER_CLIENT_CERT_AUTH, ServerOption.PEER_TRUSTED_CA_FILE);
    needs(ServerOption.PEER_CRL_FILE, ServerOption.PEER_TRUSTED_CA_FILE);
    needs(ServerOption.PEER_CERT_ALLOWED_CN, ServerOption.PEER_TRUSTED_CA_FILE);
    needs(ServerOption.PEER_CERT_ALLOWED_HOSTNAME, ServerOption.PEER_TRUSTED_CA_FILE);
    refuseBoth(ServerOption.PEER_CERT_ALLOWED_CN, ServerOption.PEER_CERT_ALLOWED_HOSTNAME);
    var tls =
        settings(
            files(ServerOption.PEER_CERT_FILE, ServerOption.PEER_KEY_FILE),
            files(ServerOption.PEER_CLIENT_CERT_FILE, ServerOption.PEER_CLIENT_KEY_FILE),
            source == ServerOption.PEER_AUTO_TLS
                ? Optional.of(selfSigned("peer", listen.peers(), ServerOption.ADVERTISE_PEER))
                : Optional.empty(),
            new ClientRules(
                file(ServerOption.PEER_TRUSTED_CA_FILE),
                file(ServerOption.PEER_CRL_FILE),
                names(ServerOption.PEER_CERT_ALLOWED_CN),
                names(ServerOption.PEER_CERT_ALLOWED_HOSTNAME),
                !options.get(ServerOption.PEER_SKIP_CLIENT_SAN_VERIFICATION, OptionParser::bool),
                false,
                false,
                file(ServerOption.TRUSTED_CA_FILE)),
            plain(ServerOption.LISTEN_PEER),
            // Other members may have no certificates yet, so their URLs decide how they are called.
            isPlain(ServerOption.LISTEN_PEER));
    refuseHttps(tls, source, PEER_ADDRESSES);
    if (plain(ServerOption.LISTEN_PEER).isEmpty()) {
      refuseHttp(tls, source, ServerOption.LISTEN_PEER, ServerOption.ADVERTISE_PEER);
      if (!given(ServerOption.ALLOW_HTTP_URLS)) {
        refuseHttp(tls, source, PEER_ADDRESSES);
      }
    }
    return tls;
  }

  /**
   * Returns the addresses with {@code http://} in a list that has others, too. A certificate for
   * none of the addresses is a mistake, unless that {@link #isPlain(ServerOption) is allowed}.
   */
  private List<SocketAddress> plain(ServerOption option) {
    var urls = names(option);
    var plain = urls.stream().filter(TlsOptionParser::isPlain).toList();
    return plain.equals(urls) && !given(ServerOption.ALLOW_HTTP_URLS)
        ? List.of()
        : plain.stream().map(TlsOptionParser::socketAddress).toList();
  }

  /** Whether a port goes without TLS at all its addresses, although it may have a certificate. */
  boolean isPlain(ServerOption listen) {
    return given(ServerOption.ALLOW_HTTP_URLS)
        && !given(ServerOption.TLS_OPTIONAL)
        && names(listen).stream().allMatch(TlsOptionParser::isPlain);
  }

  private static boolean isPlain(String url) {
    return url.startsWith("http://") || isSocket(url, "unix:");
  }

  private static boolean isSocket(String url, String scheme) {
    return UnixSocket.isUrl(url) && url.startsWith(scheme);
  }

  private static SocketAddress socketAddress(String url) {
    return UnixSocket.isUrl(url)
        ? UnixSocket.parse(url).address()
        : Address.parseListening(url).socketAddress();
  }

  /** Returns the URLs whose scheme must fit. Further advertised ones may be those of proxies. */
  private Stream<String> checkedUrls(ServerOption option) {
    boolean advertised =
        option == ServerOption.ADVERTISE_CLIENT || option == ServerOption.ADVERTISE_PEER;
    return advertised ? names(option).stream().limit(1) : names(option).stream();
  }

  /**
   * Returns the option that turns TLS on for a port, or could do so. As in etcd, a certificate in a
   * file takes precedence over one that the node makes.
   */
  private ServerOption source(ServerOption certificate, ServerOption automatic) {
    return given(automatic) && !given(certificate) ? automatic : certificate;
  }

  /** Refuses URLs that need a certificate if there is none. */
  private void refuseHttps(
      Optional<TlsSettings> tls, ServerOption certificate, ServerOption... addresses) {
    for (var option : addresses) {
      if (tls.isEmpty() && checkedUrls(option).anyMatch(url -> isSocket(url, "unixs:"))) {
        throw new OptionException(
            options.spelling(option) + ": unixs:// needs " + options.spelling(certificate));
      }
      if (tls.isEmpty() && checkedUrls(option).anyMatch(url -> url.contains("https://"))) {
        throw new OptionException(
            options.spelling(option) + ": https:// needs " + options.spelling(certificate));
      }
    }
  }

  /** Refuses URLs without TLS if the port takes nothing else. */
  private void refuseHttp(
      Optional<TlsSettings> tls, ServerOption certificate, ServerOption... addresses) {
    boolean required = tls.isPresent() && !tls.get().optional();
    for (var option : addresses) {
      if (required && checkedUrls(option).anyMatch(url -> isSocket(url, "unix:"))) {
        throw new OptionException(
            "%s: must have unixs:// in place of unix://, because of %s"
                .formatted(options.spelling(option), options.spelling(certificate)));
      }
      if (required && checkedUrls(option).anyMatch(url -> url.contains("http://"))) {
        throw new OptionException(
            "%s: must have https:// in place of http://, because of %s"
                .formatted(options.spelling(option), options.spelling(certificate)));
      }
    }
  }

  /**
   * @param named the certificate of the port, if options name one
   * @param outgoing the certificate for connections to other nodes, if it is another one
   * @param selfSigned the certificate of the port, if the node makes it
   */
  private Optional<TlsSettings> settings(
      Optional<CredentialFiles> named,
      Optional<CredentialFiles> outgoing,
      Optional<SelfSigned> selfSigned,
      ClientRules clients,
      List<SocketAddress> plain,
      boolean allPlain) {
    var protocols = protocols();
    var suites = names(ServerOption.CIPHER_SUITES);
    boolean optional = allPlain || options.get(ServerOption.TLS_OPTIONAL, OptionParser::bool);
    // Only a node that makes certificates may use the class SelfSigned, which loads a library.
    var files = selfSigned.isPresent() ? selfSigned.map(SelfSigned::files) : named;
    return files.map(
        own ->
            new TlsSettings(
                own,
                outgoing.orElse(own),
                selfSigned,
                clients,
                protocols,
                suites,
                optional,
                plain));
  }

  /**
   * @param directory where the node keeps the certificate of this port
   * @param addresses where the port listens
   * @param advertise the option that says where others reach it
   */
  private SelfSigned selfSigned(String directory, List<Address> addresses, ServerOption advertise) {
    var hosts = new LinkedHashSet<>(List.of("localhost", "127.0.0.1", "::1"));
    addresses.stream().filter(at -> !at.wildcard()).map(Address::host).forEach(hosts::add);
    if (given(advertise)) {
      options.get(advertise, OptionParser::ports).forEach(at -> hosts.add(at.host()));
    }
    var made =
        options.get(ServerOption.DATA_DIR, OptionParser::path).resolve(MADE).resolve(directory);
    return new SelfSigned(
        new CredentialFiles(made.resolve("cert.pem"), made.resolve("key.pem")),
        List.copyOf(hosts),
        options.get(ServerOption.SELF_SIGNED_CERT_VALIDITY, TlsOptionParser::validity));
  }

  private boolean given(ServerOption option) {
    if (option.flag()) {
      return options.get(
          option, text -> !text.equals(option.standard()) && OptionParser.bool(text));
    }
    return !options.get(option, text -> text).isEmpty();
  }

  private void needs(ServerOption option, ServerOption other) {
    if (given(option) && !given(other)) {
      throw new OptionException(options.spelling(option) + ": needs " + options.spelling(other));
    }
  }

  private void refuseBoth(ServerOption one, ServerOption other) {
    if (given(one) && given(other)) {
      throw new OptionException(
          "%s and %s contradict each other: a certificate is checked for one of them"
              .formatted(options.spelling(one), options.spelling(other)));
    }
  }

  private Optional<CredentialFiles> files(ServerOption certificate, ServerOption key) {
    return file(certificate).map(file -> new CredentialFiles(file, file(key).orElseThrow()));
  }

  private Optional<Path> file(ServerOption option) {
    return given(option) ? Optional.of(options.get(option, OptionParser::path)) : Optional.empty();
  }

  private List<String> names(ServerOption option) {
    return options.get(
        option,
        text ->
            Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList());
  }

  private List<String> protocols() {
    int lowest = options.get(ServerOption.TLS_MIN_VERSION, TlsOptionParser::protocol);
    int highest = options.get(ServerOption.TLS_MAX_VERSION, TlsOptionParser::protocol);
    if (highest > lowest) {
      throw new OptionException(
          "%s: must not be lower than %s"
              .formatted(
                  options.spelling(ServerOption.TLS_MAX_VERSION),
                  options.spelling(ServerOption.TLS_MIN_VERSION)));
    }
    return PROTOCOLS.subList(highest, lowest + 1);
  }

  /** Returns the index of a version. */
  private static int protocol(String text) {
    int index = PROTOCOLS.indexOf(text.replace("TLS", "TLSv"));
    if (index < 0) {
      throw new IllegalArgumentException("must be TLS1.2 or TLS1.3");
    }
    return index;
  }

  private static Duration validity(String years) {
    if (!years.matches("[1-9]\\d{0,2}")) {
      throw new IllegalArgumentException("must be a number of years from 1 to 999");
    }
    return Duration.ofDays(365 * Long.parseLong(years));
  }
}
