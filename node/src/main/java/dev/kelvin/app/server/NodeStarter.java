package dev.kelvin.app.server;

import com.google.protobuf.ByteString;
import dev.kelvin.app.logging.LogOutput;
import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.Options;
import dev.kelvin.app.options.ServerOption;
import dev.kelvin.commandline.Version;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.login.Authenticator;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.runtime.Node;
import dev.kelvin.runtime.NodeRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Starts a {@link NodeRuntime} as the node that the servers use. */
public final class NodeStarter {
  private NodeStarter() {}

  public static NodeFactory factory() {
    return options -> {
      // An etcd keeps its certificates where this node would write its own.
      DataDirectory.refuseEtcd(options.dataDir());
      var tls = TlsOfPorts.open(options);
      var started = new CompletableFuture<NodeRuntime>();
      var authenticator = authenticator(options, () -> started.join().tokenSecret());
      // A replica that cannot continue must end at once, because its state may be wrong from now
      // on.
      var node =
          NodeRuntime.start(
              config(options, tls),
              authenticator,
              _ -> {
                LogOutput.drain();
                Runtime.getRuntime().halt(1);
              });
      started.complete(node);
      return new NodeFactory.Running() {
        @Override
        public Node node() {
          return node;
        }

        @Override
        public TlsOfPorts tls() {
          return tls;
        }

        @Override
        public Authenticator authenticator() {
          return authenticator;
        }

        @Override
        public void handOver() {
          node.handOver();
        }

        @Override
        public void whenRemoved(Runnable action) {
          node.whenRemoved(action);
        }

        @Override
        public void whenCaughtUp(Runnable action) {
          node.whenCaughtUp(action);
        }

        @Override
        public void close() {
          node.close();
          authenticator.close();
          tls.close();
        }
      };
    };
  }

  private static Authenticator authenticator(Options options, Supplier<ByteString> secret) {
    try {
      return new Authenticator(options.login(), secret);
    } catch (IOException e) {
      throw new UncheckedIOException(ServerOption.AUTH_TOKEN.option() + ": " + e.getMessage(), e);
    }
  }

  private static NodeConfig config(Options options, TlsOfPorts tls) {
    return new NodeConfig(
        options.name(),
        Version.KELVIN,
        options.dataDir(),
        peerAddresses(options.listenAddresses().peers()),
        options.advertisedAddresses(),
        options.bootstrap()
            || options.singleNode() && !DataDirectory.holdsMember(options.dataDir()),
        peerAddresses(options.join()),
        peerAddresses(options.initialMembers()),
        options.replication(),
        options.storage(),
        options.autoCompaction(),
        options.restoration(),
        tls.peer(),
        options.guards(),
        options.damage());
  }

  private static List<PeerAddress> peerAddresses(List<Address> addresses) {
    return addresses.stream().map(at -> new PeerAddress(at.host(), at.port())).toList();
  }
}
