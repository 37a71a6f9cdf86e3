package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.SrvRecords;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds the endpoints of etcdctl in the SRV records of a domain. */
@NullMarked
final class EndpointDiscovery {
  private static final Option DOMAIN =
      new Option(
          List.of("-d", "--discovery-srv"),
          "DOMAIN",
          List.of(),
          "",
          "Finds the endpoints in the SRV records of this domain.");
  private static final Option NAME =
      Option.value("--discovery-srv-name", "NAME", "Suffix of the service in these records.");
  private static final Option INSECURE =
      Option.flag("--insecure-discovery", "With =false, takes only the records for TLS.");

  static final List<Option> ALL = List.of(DOMAIN, NAME, INSECURE);

  private EndpointDiscovery() {}

  /** Returns the option {@code --endpoints}, or nothing if there is no discovery. */
  static List<String> options(Given given, Session session) {
    var domain = given.text(DOMAIN.name());
    if (domain.isEmpty()) {
      return List.of();
    }
    if (given.has(Session.ENDPOINTS.name())) {
      session.say("--discovery-srv has no effect: --endpoints is given");
      return List.of();
    }
    var suffix = given.text(NAME.name());
    var rest = (suffix.isEmpty() ? "" : "-" + suffix) + "._tcp." + domain;
    var urls = new ArrayList<String>();
    try {
      SrvRecords.lookUp("_etcd-client-ssl" + rest).forEach(at -> urls.add("https://" + at));
      if (!given.text(INSECURE.name()).equals("false")) {
        SrvRecords.lookUp("_etcd-client" + rest).forEach(at -> urls.add("http://" + at));
      }
    } catch (IllegalArgumentException e) {
      session.say(String.valueOf(e.getMessage()));
    }
    if (urls.isEmpty()) {
      // The default endpoint can be another cluster.
      throw new FailedException(
          Exit.NO_ENDPOINT,
          "--discovery-srv: found no records of _etcd-client-ssl%1$s or _etcd-client%1$s"
              .formatted(rest));
    }
    return List.of("--endpoints=" + String.join(",", urls));
  }
}
