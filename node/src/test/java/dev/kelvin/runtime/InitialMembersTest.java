package dev.kelvin.runtime;

import static dev.kelvin.runtime.LocalNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.config.AdvertisedAddresses;
import dev.kelvin.config.ClientSettings;
import dev.kelvin.config.DamageSettings;
import dev.kelvin.config.GuardSettings;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.peer.PeerAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three new nodes of one cluster. The first one founds it. */
class InitialMembersTest {
  @TempDir Path parent;
  private final List<PeerAddress> addresses =
      Stream.generate(() -> new PeerAddress("127.0.0.1", FreePorts.take())).limit(3).toList();
  private final LocalNodes local = new LocalNodes();
  private final List<NodeRuntime> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(NodeRuntime::close);
    local.close();
  }

  private Path directory(int number) {
    return parent.resolve("n" + number);
  }

  private NodeRuntime start(int number) {
    return local.start(config(directory(number), addresses, number, addresses.get(number)));
  }

  static NodeConfig config(
      Path directory, List<PeerAddress> addresses, int number, PeerAddress advertised) {
    var self = addresses.get(number);
    var others = addresses.stream().filter(address -> !address.equals(self)).toList();
    var valid = StartRefusalTest.config(directory);
    return new NodeConfig(
        "n" + number,
        valid.version(),
        valid.dataDirectory(),
        List.of(self),
        new AdvertisedAddresses(
            List.of("http://127.0.0.1:1"), List.of("http://" + advertised), false, false, ""),
        false,
        number == 0 ? List.of() : others,
        number == 0 ? others : List.of(),
        valid.replication(),
        valid.storage(),
        valid.autoCompaction(),
        new ClientSettings(true, true),
        Optional.empty(),
        valid.peerTls(),
        new GuardSettings("", GuardSettings.Clients.ANYBODY, false, false, Optional.empty()),
        new DamageSettings(Duration.ZERO, false));
  }

  @Test
  void theFounderWaitsForAllOthersAndFoundsNothingAfterItHasLostItsDisk() throws Exception {
    nodes.add(start(0));
    nodes.add(start(1));
    assertEquals(0, nodes.getFirst().clusterId());
    nodes.add(start(2));
    await("three voters", () -> nodes.stream().allMatch(node -> node.state() == NodeState.VOTER));
    assertEquals(1, nodes.stream().map(NodeRuntime::clusterId).distinct().count());

    nodes.removeFirst().close();
    try (var files = Files.walk(directory(0))) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    var emptied = start(0);
    nodes.addFirst(emptied);
    await(
        "refused by the others",
        () -> emptied.joinRefusal().contains(ApiError.PEER_URL_EXISTS.text()));
    assertEquals(0, emptied.clusterId());
  }
}
