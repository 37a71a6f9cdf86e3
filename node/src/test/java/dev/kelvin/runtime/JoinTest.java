package dev.kelvin.runtime;

import static dev.kelvin.runtime.LocalNodes.awaitCluster;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.kelvin.admin.NodeAdmin;
import dev.kelvin.error.ApiError;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.server.Handlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that asks members to admit it. */
class JoinTest {
  @TempDir Path parent;
  private final LocalNodes nodes = new LocalNodes();

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void aNodeThatWasRemovedBeforeItHadJoinedJoinsAsANewMember() throws Exception {
    try (var node = nodes.start(parent.resolve("n1"), false)) {
      long removed = node.incarnation();
      var incarnations = new LinkedBlockingQueue<Long>();
      var member =
          nodes.member(
              incarnation -> {
                incarnations.add(incarnation);
                return incarnation == removed ? ApiError.MEMBER_EXISTS : null;
              });
      new NodeAdmin(node, null, Handlers.AUTHENTICATOR)
          .join(List.of(member), removed, PeerCredentials.NONE);
      awaitCluster(node);
      assertNotEquals(removed, node.incarnation());
      assertEquals(List.of(removed, node.incarnation()), List.copyOf(incarnations));
    }
  }

  @Test
  void aNodeThatAsksInVainCanBeToldOtherMembers() throws Exception {
    var wrong = nodes.member(_ -> ApiError.TOO_MANY_LEARNERS);
    var right = nodes.member(_ -> null);
    try (var node = nodes.start(parent.resolve("n1"), false)) {
      var admin = new NodeAdmin(node, null, Handlers.AUTHENTICATOR);
      admin.join(List.of(wrong), 0, PeerCredentials.NONE);
      admin.join(List.of(right), 0, PeerCredentials.NONE);
      awaitCluster(node);
    }
  }
}
