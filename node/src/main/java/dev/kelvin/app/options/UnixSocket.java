package dev.kelvin.app.options;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** A Unix socket for clients, from a URL with {@code unix:}, or with {@code unixs:} for TLS. */
@NullMarked
public record UnixSocket(Path path) {
  /** {@code unix:2379} is the port of a host with this name. */
  private static final Pattern SCHEME = Pattern.compile("^unixs?:(?!\\d+$)(//)?");

  private static final int FILE_TYPE = 0xf000;
  private static final int SOCKET = 0xc000;

  public static boolean isUrl(String text) {
    return SCHEME.matcher(text).find();
  }

  /** As in etcd, {@code unix://localhost:2379} names a file in the working directory. */
  static UnixSocket parse(String url) {
    var path = SCHEME.matcher(url).replaceFirst("");
    if (path.isEmpty() || path.startsWith("@")) {
      throw new IllegalArgumentException("must name a file, like unix:///run/kelvin.sock");
    }
    return new UnixSocket(Path.of(path));
  }

  public UnixDomainSocketAddress address() {
    return UnixDomainSocketAddress.of(path);
  }

  /**
   * Deletes the socket that a killed process has left.
   *
   * @throws IOException if nobody could listen here, as when the path has another file, or a socket
   *     in use
   */
  void makeFree() throws IOException {
    if (Files.exists(path) && ((int) Files.getAttribute(path, "unix:mode") & FILE_TYPE) == SOCKET) {
      try {
        SocketChannel.open(address()).close();
      } catch (ConnectException nobodyListens) {
        Files.delete(path);
      }
    }
    try (var trial = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      trial.bind(address());
      Files.delete(path);
    }
  }

  @Override
  public String toString() {
    return "unix://" + path;
  }
}
