package dev.kelvin.runtime;

import static dev.kelvin.runtime.LocalNodes.CLUSTER;
import static dev.kelvin.runtime.LocalNodes.awaitCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.admin.NodeAdmin;
import dev.kelvin.datadir.DiskFullException;
import dev.kelvin.datadir.StartException;
import dev.kelvin.membership.NodeState;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.server.Handlers;
import dev.kelvin.testing.Tmpfs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A node that is to become or to recover a member, and whose disk has no space for that. */
class FullDiskStartTest {
  private static final int DISK_MEBIBYTES = 64;

  /** Enough for the identity of a node, but not for a member's log and store. */
  private static final long LITTLE = 2 << 20;

  @TempDir Path parent;
  private final LocalNodes nodes = new LocalNodes();
  private Path dir;
  private Tmpfs disk;

  @BeforeEach
  void mount() throws Exception {
    dir = parent.resolve("n1");
    disk = Tmpfs.mount(dir, DISK_MEBIBYTES);
  }

  @AfterEach
  void unmount() throws Exception {
    if (disk != null) {
      disk.close();
    }
    nodes.close();
  }

  private NodeRuntime start(boolean bootstrap) {
    return nodes.start(dir, bootstrap);
  }

  @Test
  void theAdminServiceRefusesAndCanBeAskedAgain() throws Exception {
    disk.fill(LITTLE);
    try (var node = start(false)) {
      var admin = new NodeAdmin(node, null, Handlers.AUTHENTICATOR);
      Executable bootstrap =
          () -> admin.bootstrap(CLUSTER, node.incarnation(), Optional.empty(), "");
      Executable join =
          () -> admin.join(List.of(new PeerAddress("127.0.0.1", 1)), 0, PeerCredentials.NONE);
      for (var call : List.of(bootstrap, join)) {
        var refusal = assertThrows(DiskFullException.class, call).getMessage();
        assertTrue(refusal.contains(dir + " has "), refusal);
      }
      assertEquals(NodeState.WAITING, node.state());
      disk.free();
      admin.bootstrap(CLUSTER, node.incarnation(), Optional.empty(), "");
      assertEquals(CLUSTER, node.clusterId());
    }
  }

  @Test
  void aNodeThatWasStartedToFoundAClusterDoesSoWhenThereIsSpace() throws Exception {
    disk.fill(LITTLE);
    try (var node = start(true)) {
      assertEquals(0, node.clusterId());
      disk.free();
      awaitCluster(node);
    }
  }

  @Test
  void aMemberThatCannotStartAsksForSpaceAndKeepsItsData() throws Exception {
    long cluster;
    try (var node = start(true)) {
      cluster = node.clusterId();
    }
    disk.fill(0);
    var refusal = assertThrows(StartException.class, () -> start(false)).getMessage();
    assertTrue(
        refusal.endsWith("the disk is full; free some space or enlarge it, and start again"),
        refusal);
    disk.free();
    try (var node = start(false)) {
      assertEquals(cluster, node.clusterId());
    }
  }

  @Test
  void aRecoveryIsRefusedAndTheMemberGoesOn() throws Exception {
    try (var node = start(true)) {
      long cluster = node.clusterId();
      disk.fill(0);
      var refusal =
          assertThrows(DiskFullException.class, () -> node.recover(CLUSTER, 0)).getMessage();
      assertTrue(refusal.startsWith("no disk space for a recovery: " + dir + " has "), refusal);
      assertEquals(cluster, node.clusterId());
      assertTrue(node.member().isPresent());
      disk.free();
      node.recover(CLUSTER, 0);
      assertEquals(CLUSTER, node.clusterId());
    }
  }

  @Test
  void aNodeWhoseDiskIsFullWhenItIsAdmittedJoinsWhenThereIsSpace() throws Exception {
    var requests = new AtomicInteger();
    var member =
        nodes.member(
            _ -> {
              try {
                if (requests.incrementAndGet() == 1) {
                  disk.fill(LITTLE);
                } else {
                  disk.free();
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
              return null;
            });
    try (var node = start(false)) {
      new NodeAdmin(node, null, Handlers.AUTHENTICATOR)
          .join(List.of(member), 0, PeerCredentials.NONE);
      awaitCluster(node);
      assertEquals(CLUSTER, node.clusterId());
      assertEquals(2, requests.get());
    }
  }

  @Test
  void theFilesOfAnInterruptedFoundingDoNotTakeTheSpaceOfTheNext() throws Exception {
    start(false).close();
    disk.fill(LITTLE);
    Files.createDirectory(dir.resolve("raft"));
    Files.move(dir.resolve("ballast"), dir.resolve("raft").resolve("new.tmp"));
    try (var node = start(true)) {
      assertNotEquals(0, node.clusterId());
    }
  }
}
