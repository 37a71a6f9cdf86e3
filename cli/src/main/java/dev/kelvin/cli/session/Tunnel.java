package dev.kelvin.cli.session;

import dev.kelvin.client.Credentials;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Route;
import dev.kelvin.tls.ClientTls;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A way into a cluster that another program provides, in place of the options of a command. */
@NullMarked
public interface Tunnel extends Route {
  /** Opens the way, and returns the nodes in the order in which to ask them. */
  List<Endpoint> open();

  Optional<ClientTls> tls();

  Optional<Credentials> credentials();
}
