package dev.kelvin.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kelvin.config.MembershipRules;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.peer.JoinRequest;
import dev.kelvin.proto.peer.JoinResponse;
import dev.kelvin.server.FakeNode;
import dev.kelvin.store.model.Outcome;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Nodes that ask the only member of a cluster to admit them. */
class JoinServiceTest {
  private final FakeNode node = new FakeNode();

  private int format = Feature.OLDEST_COMMAND_VERSION;

  private JoinResponse join(String peerUrl) {
    var response = new CompletableFuture<JoinResponse>();
    new JoinService(
            () -> node.replica,
            node::cluster,
            () -> node.store.auth,
            node.store::journal,
            () -> 0,
            MembershipRules.DEFAULT)
        .join(
            JoinRequest.newBuilder()
                .setIncarnation(2)
                .setFormat(format)
                .addPeerUrls(peerUrl)
                .build(),
            () -> false,
            JoinResponse.getDefaultInstance(),
            new StreamObserver<>() {
              @Override
              public void onNext(JoinResponse value) {
                response.complete(value);
              }

              @Override
              public void onError(Throwable error) {
                response.completeExceptionally(error);
              }

              @Override
              public void onCompleted() {}
            });
    return response.join();
  }

  @Test
  void aNodeThatLostItsDiskIsRefusedWithoutALogEntry() {
    var address = node.cluster().members().getFirst().peerUrls().getFirst();
    var refusal = assertThrows(CompletionException.class, () -> join(address));
    assertEquals(ApiError.PEER_URL_EXISTS.text(), Status.fromThrowable(refusal).getDescription());
    assertEquals(0, node.replica.proposals.get());
  }

  @Test
  void aNodeBeforeTheLastReleaseIsRefusedWithoutALogEntry() {
    format--;
    var refusal = assertThrows(CompletionException.class, () -> join("http://127.0.0.1:22380"));
    assertEquals(ApiError.RELEASE_TOO_OLD.text(), Status.fromThrowable(refusal).getDescription());
    assertEquals(0, node.replica.proposals.get());
  }

  @Test
  void aNodeWithAnAddressOfItsOwnIsAdmitted() {
    var cluster = node.cluster();
    node.replica.outcome = new Outcome.MemberDone(cluster.members().getFirst(), cluster);
    assertEquals(FakeNode.CLUSTER, join("http://127.0.0.1:22380").getClusterId());
    assertEquals(1, node.replica.proposals.get());
  }
}
