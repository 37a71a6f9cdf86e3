package dev.kelvin.app.options;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/**
 * Host and port.
 *
 * @param host name or address; an IPv6 address without brackets
 */
public record Address(String host, int port) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?:https?://)?(?:\\[(?<v6>[0-9A-Fa-f:.]+)]|(?<host>[A-Za-z0-9._-]+)):(?<port>\\d{1,5})");

  private static final String PORTS = "port must be 1 to 65535";

  /**
   * Parses HOST:PORT or a URL. {@link TlsOptionParser} checks whether the URL of an option has the
   * right scheme.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static Address parse(String text) {
    var address = parseListening(text);
    if (address.port == 0) {
      throw new IllegalArgumentException(PORTS);
    }
    return address;
  }

  /**
   * Parses an address to listen on. Port 0 stands for a free port, which the system chooses.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static Address parseListening(String text) {
    var match = FORM.matcher(text);
    if (!match.matches()) {
      throw new IllegalArgumentException("must be HOST:PORT");
    }
    int port = Integer.parseInt(match.group("port"));
    if (port > 65_535) {
      throw new IllegalArgumentException(PORTS);
    }
    var v6 = match.group("v6");
    var address = new Address(v6 != null ? v6 : match.group("host"), port);
    // For Java, as for Go, 0.0.0.0 has IPv6 too. Unlike [::], it also works on a host without that.
    return address.wildcard() ? new Address("0.0.0.0", port) : address;
  }

  /** Whether this address stands for all interfaces. Nobody can connect to such an address. */
  public boolean wildcard() {
    return host.equals("0.0.0.0") || host.matches("[0:]*:[0:]*");
  }

  public InetSocketAddress socketAddress() {
    return new InetSocketAddress(host, port);
  }

  /** Returns the address at which this process reaches a server that listens on this one. */
  public InetSocketAddress toConnectTo() {
    return wildcard()
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port)
        : socketAddress();
  }

  String url(boolean tls) {
    return (tls ? "https://" : "http://") + this;
  }

  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
