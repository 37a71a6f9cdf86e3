package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.cluster.Programs;
import dev.kelvin.bench.load.PacedPuts;
import dev.kelvin.bench.load.Template;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs {@code etcdctl make-mirror}. The destination stores nothing, so that the time is that of the
 * source and the program.
 */
public final class Mirror extends KVGrpc.KVImplBase implements AutoCloseable {
  public static final String PROGRAM = "etcdctl";

  private final List<String> command = new ArrayList<>();
  private final BitSet missing = new BitSet();
  private final CompletableFuture<Void> complete = new CompletableFuture<>();
  private final Server destination;

  /**
   * @param keys a power of ten. The keys of {@link Template#key} with lower numbers are mirrored.
   */
  Mirror(Path etcdctl, LocalCluster source, int keys) throws IOException {
    missing.set(0, keys);
    destination =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(this)
            .build()
            .start();
    command.add(etcdctl.toString());
    command.add("--endpoints=" + String.join(",", source.endpoints()));
    command.addAll(source.security().clientOptions());
    var last = new String(Template.key(keys - 1, PacedPuts.KEY_LENGTH), StandardCharsets.US_ASCII);
    var prefix = last.replaceFirst("9+$", "");
    command.addAll(
        List.of("make-mirror", "--prefix=" + prefix, "127.0.0.1:" + destination.getPort()));
  }

  /** Runs the program until every key has arrived. */
  void run() {
    try {
      var process =
          Programs.start(
              ServerProcess.command(command)
                  .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                  .redirectError(ProcessBuilder.Redirect.INHERIT));
      try {
        CompletableFuture.anyOf(complete, process.onExit()).join();
        if (!complete.isDone()) {
          throw new IllegalStateException("make-mirror ended before the last key");
        }
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void put(PutRequest request, StreamObserver<PutResponse> answer) {
    missing.clear((int) Template.number(request.getKey().toByteArray()));
    answer.onNext(PutResponse.getDefaultInstance());
    answer.onCompleted();
    if (missing.isEmpty()) {
      complete.complete(null);
    }
  }

  @Override
  public void close() {
    destination.shutdownNow();
  }
}
