package dev.kelvin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.SnapshotResponse;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that read a stream, against a server that fails. */
class StreamCommandsTest {
  private static final long REVISION = 7;
  private static final long LATER = 20;

  /**
   * Breaks the first connection off in the midst of a revision, and the second one after it has
   * reported progress.
   */
  private static final class Node extends WatchGrpc.WatchImplBase {
    private final List<Long> starts = new ArrayList<>();

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          starts.add(request.getCreateRequest().getStartRevision());
          answers.onNext(WatchResponse.newBuilder().setCreated(true).build());
          if (starts.size() == 3) {
            answers.onNext(
                WatchResponse.newBuilder().setCanceled(true).setCompactRevision(LATER).build());
            return;
          }
          answers.onNext(events("a", "b").setFragment(true).build());
          if (starts.size() == 1) {
            answers.onError(Status.UNAVAILABLE.asRuntimeException());
            return;
          }
          answers.onNext(events("c").build());
          if (request.getCreateRequest().getProgressNotify()) {
            var header = ResponseHeader.newBuilder().setRevision(LATER);
            answers.onNext(WatchResponse.newBuilder().setHeader(header).build());
          }
          answers.onError(Status.UNAVAILABLE.asRuntimeException());
        }

        @Override
        public void onError(Throwable e) {
          // The client is done.
        }

        @Override
        public void onCompleted() {
          answers.onCompleted();
        }
      };
    }

    private static WatchResponse.Builder events(String... keys) {
      var response = WatchResponse.newBuilder();
      for (var key : keys) {
        response.addEvents(
            Event.newBuilder()
                .setKv(
                    KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setModRevision(REVISION)));
      }
      return response;
    }
  }

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /** Runs a command against a server with this service. Returns its exit code. */
  private int run(BindableService node, String... words) throws Exception {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(node)
            .build()
            .start();
    try {
      return Main.run(
          words,
          Map.of("KELVIN_ENDPOINTS", "127.0.0.1:" + server.getPort()),
          InputStream.nullInputStream(),
          out,
          new PrintStream(err, true, StandardCharsets.UTF_8));
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void aWatchContinuesElsewhereAfterWhatItHasShownAndWhatItKnowsToBeEmpty() throws Exception {
    var node = new Node();
    assertEquals(Exit.FAILURE, run(node, "watch", "a", "--from-key", "--rev", "" + REVISION));
    assertEquals(List.of(REVISION, REVISION, LATER + 1), node.starts);
    assertEquals(
        List.of("PUT", "a", "PUT", "b", "PUT", "c"),
        out.toString(StandardCharsets.UTF_8).lines().filter(line -> !line.isEmpty()).toList());
  }

  @Test
  void aWatchThatNoNodeAcceptsEndsWithTheReason() throws Exception {
    var node =
        new WatchGrpc.WatchImplBase() {
          @Override
          public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
            answers.onError(Status.UNAVAILABLE.withDescription("waits").asRuntimeException());
            return new Node().watch(answers);
          }
        };
    assertEquals(Exit.NO_ENDPOINT, run(node, "watch", "a", "--timeout", "1s"));
    var reason = err.toString(StandardCharsets.UTF_8);
    assertTrue(reason.endsWith(" says \"waits\"\n"), reason);
  }

  @Test
  void aWatchThatANodeHasNoRoomForIsTriedAgain() throws Exception {
    var calls = new AtomicInteger();
    var refusal =
        WatchResponse.newBuilder()
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(ApiError.TOO_MANY_REQUESTS.text());
    var node =
        new WatchGrpc.WatchImplBase() {
          private final Node later = new Node();

          @Override
          public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> answers) {
            if (calls.incrementAndGet() == 1) {
              answers.onNext(refusal.build());
              return new Node().watch(answers);
            }
            return later.watch(answers);
          }
        };
    run(node, "watch", "a", "--from-key");
    assertTrue(out.toString(StandardCharsets.UTF_8).contains("\nc\n"), err::toString);
  }

  @Test
  void aSnapshotWaitsForANodeThatStarts(@TempDir Path dir) throws Exception {
    var refusals = new AtomicInteger(3);
    var node =
        new MaintenanceGrpc.MaintenanceImplBase() {
          @Override
          public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> answers) {
            if (refusals.getAndDecrement() > 0) {
              answers.onError(Status.UNAVAILABLE.withDescription("starts").asRuntimeException());
              return;
            }
            answers.onNext(
                SnapshotResponse.newBuilder().setBlob(ByteString.copyFromUtf8("data")).build());
            answers.onCompleted();
          }
        };
    var file = dir.resolve("saved.db");
    assertEquals(Exit.OK, run(node, "snapshot", "save", file.toString()), err::toString);
    assertEquals("data", Files.readString(file));

    var nowhere = dir.resolve("none/saved.db");
    assertEquals(Exit.FAILURE, run(node, "snapshot", "save", nowhere.toString()));
    assertTrue(
        err.toString().contains("cannot write " + nowhere + ": No such file or directory"),
        err::toString);
    assertEquals(Exit.FAILURE, run(node, "snapshot", "save", dir.toString()));
    assertTrue(err.toString().contains(dir + " is a directory"), err::toString);

    refusals.set(Integer.MAX_VALUE);
    assertEquals(Exit.NO_ENDPOINT, run(node, "snapshot", "save", file.toString(), "--timeout=1s"));
  }
}
