package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.care.DrainRequest;
import dev.kelvin.proto.care.DrainState;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member sends its clients away gradually, on request and when it stops. */
@NullMarked
@Tag("slow")
class DrainIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int CLIENTS = 60;

  @TempDir Path dir;

  private static List<ManagedChannel> clients(NodeProcess node) {
    var channels = Stream.generate(node::connect).limit(CLIENTS).toList();
    channels.forEach(channel -> KVGrpc.newBlockingStub(channel).range(Kv.range("any")));
    return channels;
  }

  private static long connected(List<ManagedChannel> channels) {
    return channels.stream()
        .filter(each -> each.getState(false) == ConnectivityState.READY)
        .count();
  }

  private static double moved(NodeProcess node) {
    return Scrape.of(node).sum("kelvin_connections_moved_total");
  }

  private static int gatewayStatus(NodeProcess node) throws IOException, InterruptedException {
    var range =
        HttpRequest.newBuilder(URI.create("http://%s/v3/kv/range".formatted(node.clientAddress())))
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"YQ==\"}"));
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return http.send(range.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  @Test
  void aDrainedMemberLeavesTheServiceFirstGoesOnServingAndComesBack() {
    try (var cluster = LocalCluster.start(dir)) {
      var node = cluster.nodes.getLast();
      var channels = clients(node);
      var other = DrainRequest.newBuilder().setMemberId(1).build();
      assertThrows(StatusRuntimeException.class, () -> node.care().drain(other));

      node.care()
          .drain(
              DrainRequest.newBuilder()
                  .setMemberId(node.status().getHeader().getMemberId())
                  .build());

      assertEquals(503, node.httpStatus("/readyz"));
      assertEquals(CLIENTS, connected(channels));
      node.await(
          "it is drained",
          LIMIT,
          () ->
              node.care().status(StatusRequest.getDefaultInstance()).getDrain()
                  == DrainState.DRAINED);
      node.await("its clients have left", LIMIT, () -> connected(channels) == 0);
      assertTrue(moved(node) >= CLIENTS);
      assertEquals(0, moved(cluster.nodes.getFirst()));
      Kv.put(node, "still", "served");
      node.await("it is ready again", LIMIT, () -> node.httpStatus("/readyz") == 200);
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  @Test
  void aMemberThatStopsServesTheClientsThatItHasNotSentAwayYet() throws Exception {
    try (var cluster = LocalCluster.start(dir)) {
      var node = cluster.nodes.getLast();
      var channels = clients(node);

      ProcessHandle.of(node.pid()).orElseThrow().destroy();

      node.await("the first have left", LIMIT, () -> connected(channels) < CLIENTS);
      Kv.put(node, "still", "served");
      assertEquals(200, gatewayStatus(node));
      assertEquals(503, node.httpStatus("/readyz"));
      assertTrue(connected(channels) > 0);
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }
}
