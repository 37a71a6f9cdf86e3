package dev.kelvin.app;

import dev.kelvin.app.options.OptionParser;
import dev.kelvin.app.options.OptionSources;
import dev.kelvin.app.server.Launch;
import dev.kelvin.app.server.NodeFactory;
import dev.kelvin.app.server.TlsOfPorts;
import dev.kelvin.login.Authenticator;
import dev.kelvin.membership.NodeState;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.transport.PortTls;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Map;

/** Puts a fake node behind the servers of the application under test. */
@Singleton
public class FakeLaunch {
  @Produces
  @Singleton
  Launch launch() {
    var fake = new FakeNode();
    var options = OptionParser.parse(OptionSources.merge(Map.of(), Map.of(), null));
    return new Launch(
        options,
        new NodeFactory.Running() {
          @Override
          public Node node() {
            return fake;
          }

          @Override
          public TlsOfPorts tls() {
            return new TlsOfPorts(PortTls.NONE, PortTls.NONE);
          }

          @Override
          public Authenticator authenticator() {
            return Handlers.AUTHENTICATOR;
          }

          @Override
          public void handOver() {}

          @Override
          public void whenRemoved(Runnable action) {}

          @Override
          public void whenCaughtUp(Runnable action) {}

          @Override
          public void close() {
            fake.state = NodeState.STOPPING;
          }
        },
        () -> {});
  }
}
