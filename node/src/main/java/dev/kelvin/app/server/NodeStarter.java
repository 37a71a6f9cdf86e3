package dev.kelvin.app.server;

import dev.kelvin.admin.ForcedRecovery;
import dev.kelvin.app.logging.LogOutput;
import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.Options;
import dev.kelvin.app.options.ServerOption;
import dev.kelvin.commandline.Version;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.EtcdDirectory;
import dev.kelvin.datadir.ForceMark;
import dev.kelvin.login.Authenticator;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.runtime.Node;
import dev.kelvin.runtime.NodeRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Starts a {@link NodeRuntime} as the node that the servers use. */
public final class NodeStarter {
  private NodeStarter() {}

  public static NodeFactory factory() {
    return options -> {
      // First, because an etcd keeps its certificates where this node would write its own.
      var data = options.memberFolder().choose(options.dataDir());
      options.memberFolder().prepare(options.dataDir());
      if (!EtcdDirectory.isMember(data)) {
        options.memberFolder().linkWal(options.dataDir());
      }
      var first = FirstStart.of(options, data);
      var tls = TlsOfPorts.open(options);
      var started = new CompletableFuture<NodeRuntime>();
      var authenticator = authenticator(options, started);
      var config = config(options, data, tls, first);
      if (options.forceNewCluster() && first.restoration().isEmpty()) {
        ForcedRecovery.prepare(config, options.bumpRevision());
      } else {
        ForceMark.clear(config.dataDirectory());
      }
      // A replica that cannot continue must end at once, because its state may be wrong from now
      // on.
      var node =
          NodeRuntime.start(
              config,
              authenticator,
              _ -> {
                LogOutput.drain();
                Runtime.getRuntime().halt(1);
              });
      started.complete(node);
      tls.client()
          .loginNeededWhile(
              () -> node.member().filter(member -> member.reader().auth().enabled()).isPresent());
      node.whenCaughtUp(() -> options.memberFolder().unlinkWal(options.dataDir()));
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

  private static Authenticator authenticator(Options options, CompletableFuture<NodeRuntime> node) {
    try {
      return new Authenticator(
          options.login(),
          () -> node.join().tokenSecret(),
          () ->
              node.isDone()
                  ? node.join().peerMeters().clocks().clusterTimeMillis()
                  : System.currentTimeMillis());
    } catch (IOException e) {
      throw new UncheckedIOException(ServerOption.AUTH_TOKEN.option() + ": " + e.getMessage(), e);
    }
  }

  private static NodeConfig config(Options options, Path data, TlsOfPorts tls, FirstStart first) {
    return new NodeConfig(
        options.name(),
        Version.KELVIN,
        data,
        peerAddresses(options.listenAddresses().peers()),
        options.advertisedAddresses(),
        first.bootstrap(),
        peerAddresses(first.join()),
        peerAddresses(first.initialMembers()),
        options.replication(),
        options.storage(),
        options.autoCompaction(),
        options.clients(),
        first.restoration(),
        tls.peer(),
        options.guards(),
        options.damage());
  }

  private static List<PeerAddress> peerAddresses(List<Address> addresses) {
    return addresses.stream().map(at -> new PeerAddress(at.host(), at.port())).toList();
  }
}
