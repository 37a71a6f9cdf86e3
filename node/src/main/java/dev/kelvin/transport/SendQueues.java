package dev.kelvin.transport;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tells which TCP connections are sending bytes again because the other host has not acknowledged
 * them. Only Linux lists that. The list is read at the first question.
 */
@NullMarked
public final class SendQueues {
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

  private static final Splitter COLUMNS = Splitter.on(CharMatcher.anyOf(" :")).omitEmptyStrings();
  private static final int LOCAL_PORT = 2;
  private static final int REMOTE_HOST = 3;
  private static final int REMOTE_PORT = 4;
  private static final int RETRANSMISSIONS = 10;

  private record Link(int localPort, InetSocketAddress remote) {}

  private final Supplier<Set<Link>> unacknowledged = Suppliers.memoize(SendQueues::read);

  private static Set<Link> read() {
    var links = new HashSet<Link>();
    for (var table : TABLES) {
      try (var lines = Files.lines(table)) {
        for (var line : (Iterable<String>) lines.skip(1)::iterator) {
          var row = COLUMNS.splitToList(line);
          if (HexFormat.fromHexDigits(row.get(RETRANSMISSIONS)) != 0) {
            var remote =
                new InetSocketAddress(
                    host(row.get(REMOTE_HOST)), HexFormat.fromHexDigits(row.get(REMOTE_PORT)));
            links.add(new Link(HexFormat.fromHexDigits(row.get(LOCAL_PORT)), remote));
          }
        }
      } catch (IOException | UncheckedIOException e) {
        // Without the table, all bytes count as acknowledged.
      }
    }
    return links;
  }

  /** The kernel prints an address as words of the processor. */
  private static InetAddress host(String hex) throws UnknownHostException {
    var words = ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asIntBuffer();
    var address = new byte[hex.length() / 2];
    ByteBuffer.wrap(address).order(ByteOrder.nativeOrder()).asIntBuffer().put(words);
    return InetAddress.getByAddress(address);
  }

  boolean isUnacknowledged(Channel channel) {
    return channel.localAddress() instanceof InetSocketAddress local
        && channel.remoteAddress() instanceof InetSocketAddress remote
        && unacknowledged.get().contains(new Link(local.getPort(), remote));
  }
}
