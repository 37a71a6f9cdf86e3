package dev.kelvin.app.etcdflags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.InitialCluster;
import dev.kelvin.app.options.OptionException;
import dev.kelvin.app.options.OptionSources.Value;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SrvDiscoveryTest {
  private static final Address FIRST = new Address("localhost", 1);
  private static final Address SECOND = new Address("localhost", 2);
  private static final Map<String, List<Address>> RECORDS =
      Map.of("_etcd-server-ssl-main._tcp.example.org", List.of(SECOND, FIRST));

  private static InitialCluster discover(String peerUrl) {
    var flags = new EnumMap<EtcdFlag, Value>(EtcdFlag.class);
    flags.put(EtcdFlag.NAME, new Value("n", "--name"));
    flags.put(EtcdFlag.DISCOVERY_SRV, new Value("example.org", "--discovery-srv"));
    flags.put(EtcdFlag.DISCOVERY_SRV_NAME, new Value("main", "--discovery-srv-name"));
    flags.put(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, new Value(peerUrl, "--urls"));
    SrvDiscovery.apply(flags, name -> RECORDS.getOrDefault(name, List.of()));
    return InitialCluster.parse(flags.get(EtcdFlag.INITIAL_CLUSTER).text(), "n").orElseThrow();
  }

  @Test
  void eachNodeFindsItselfByNameOrAddressAndOnlyOneFounds() {
    assertEquals(List.of(SECOND), discover("https://localhost:1").toFoundFor());
    assertEquals(List.of(FIRST), discover("https://127.0.0.1:2").toJoin());
  }

  @Test
  void aNodeWithoutARecordFoundsNothing() {
    assertThrows(OptionException.class, () -> discover("https://localhost:3"));
    assertThrows(OptionException.class, () -> discover("http://localhost:1"));
  }
}
