package dev.kelvin.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.compaction.AutoCompaction;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.space.DiskReserve;
import dev.kelvin.space.DiskSize;
import dev.kelvin.transport.PortTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeConfigTest {
  private static NodeConfig config(long logRetentionBytes) {
    return new NodeConfig(
        "n1",
        "1",
        Path.of("n1"),
        List.of(new PeerAddress("127.0.0.1", 1)),
        new AdvertisedAddresses(
            List.of("http://127.0.0.1:2"), List.of("http://127.0.0.1:1"), false, false, ""),
        false,
        List.of(),
        List.of(),
        new ReplicationSettings(
            Duration.ofMillis(100),
            Duration.ofSeconds(1),
            logRetentionBytes,
            1 << 20,
            true,
            MembershipRules.DEFAULT),
        new StorageSettings(
            Optional.empty(),
            4 << 20,
            8 << 20,
            8 << 20,
            DiskSize.of(DiskSize.ANY),
            new DiskReserve(1 << 20, true),
            0,
            false),
        AutoCompaction.OFF,
        new ClientSettings(true, true),
        Optional.empty(),
        PortTls.NONE,
        new GuardSettings("", GuardSettings.Clients.ANYBODY, false, false, Optional.empty()),
        new DamageSettings(Duration.ZERO, false));
  }

  @Test
  void theLogMayAlwaysHaveOneSegment() {
    assertEquals(4 << 20, config(1 << 20).replication().logRetentionBytes());
    assertEquals(8 << 20, config(8 << 20).replication().logRetentionBytes());
  }
}
