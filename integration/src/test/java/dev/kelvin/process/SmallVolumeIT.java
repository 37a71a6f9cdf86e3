package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.Tmpfs;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members with default options fill equal volumes, and come back by deletes alone. */
@Tag("beside-others")
@Tag("slow")
class SmallVolumeIT {
  private static final int VOLUME_MIB = Integer.getInteger("kelvin.volume.mebibytes", 128);

  /** The size of the values in each round. */
  private static final String ROUNDS =
      System.getProperty("kelvin.volume.values", "1000000,5000,100000");

  private static final Duration PATIENCE = Duration.ofSeconds(60 + VOLUME_MIB / 4);
  private static final int WRITERS = 4;
  private static final String NO_SPACE =
      "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";

  @TempDir Path dir;

  /** The keys whose writes were acknowledged, and that are not deleted. */
  private final AtomicLong keys = new AtomicLong();

  private final AtomicLong numbers = new AtomicLong();

  @Test
  void onFileSystemsOfThatSize() throws Exception {
    try (var _ = Tmpfs.mount(dir.resolve("n1"), VOLUME_MIB);
        var _ = Tmpfs.mount(dir.resolve("n2"), VOLUME_MIB);
        var _ = Tmpfs.mount(dir.resolve("n3"), VOLUME_MIB)) {
      deleteAndCompactBringWritesBackAndReadsNeverStop();
    }
  }

  @Test
  void onALargerFileSystemWithAGivenSize() throws Exception {
    deleteAndCompactBringWritesBackAndReadsNeverStop("--disk-size", VOLUME_MIB + "MiB");
  }

  private void deleteAndCompactBringWritesBackAndReadsNeverStop(String... options)
      throws Exception {
    try (var cluster = LocalCluster.start(dir, options);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      cluster.nodes.getFirst().awaitOutput("Disk in MiB: volume " + VOLUME_MIB);
      Kv.put(cluster.leader(), "kept", "yes");
      var over = new AtomicBoolean();
      var reader =
          threads.submit(
              () -> {
                long peakKib = 0;
                while (!over.get()) {
                  cluster.nodes.forEach(node -> assertEquals("yes", Kv.read(node, "kept")));
                  peakKib = Math.max(peakKib, fullestKib());
                  TimeUnit.MILLISECONDS.sleep(100);
                }
                return peakKib;
              });
      try {
        for (var valueBytes : ROUNDS.split(",", -1)) {
          List<Callable<Boolean>> writers =
              IntStream.range(0, WRITERS)
                  .<Callable<Boolean>>mapToObj(
                      i -> () -> fill(cluster.nodes.get(i % 3), i, Integer.parseInt(valueBytes)))
                  .toList();
          // A merge or a leader with more room can let writes go on for a while.
          do {
            for (var writer : threads.invokeAll(writers)) {
              assertTrue(writer.get());
            }
          } while (cluster.nodes.stream().anyMatch(node -> node.httpStatus("/health") == 200));
          checkFull(cluster, valueBytes);
          // Every other writer's keys lie between those that stay, so all files must be rewritten.
          delete(cluster, "k/0/", "k/2/");
          delete(cluster, "k/");
        }
      } finally {
        over.set(true);
      }
      System.out.printf("the fullest directory had %d MiB%n", reader.get() >> 10);
      assertTrue(reader.get() <= VOLUME_MIB << 10);
      cluster.awaitEqualHashes();
    }
  }

  /** As the kubelet measures an emptyDir, whose pod it evicts beyond the size. */
  private long fullestKib() {
    var du = new ProcessBuilder("du", "-sk", "n1", "n2", "n3").directory(dir.toFile());
    return Finished.run(du)
        .out()
        .lines()
        .mapToLong(line -> Long.parseLong(line.split("\t", -1)[0]))
        .max()
        .orElseThrow();
  }

  /** Writes until the cluster refuses. Small values go in transactions, or it would take long. */
  private boolean fill(NodeProcess node, int writer, int valueBytes) {
    var random = new Random(numbers.incrementAndGet());
    int batch = Math.clamp(100_000 / valueBytes, 1, 128);
    while (true) {
      var txn = TxnRequest.newBuilder();
      for (int i = 0; i < batch; i++) {
        txn.addSuccessBuilder()
            .setRequestPut(
                PutRequest.newBuilder()
                    .setKey(key("k/%d/%08d".formatted(writer, numbers.incrementAndGet())))
                    .setValue(Kv.incompressible(random, valueBytes)));
      }
      try {
        node.kv().txn(txn.build());
        keys.addAndGet(batch);
      } catch (StatusRuntimeException e) {
        assertEquals(NO_SPACE, e.getMessage());
        return true;
      }
    }
  }

  private void checkFull(LocalCluster cluster, String valueBytes) {
    long storeMib = cluster.leader().status().getDbSize() >> 20;
    System.out.printf(
        "%d MiB are full with %d values of %s bytes, in a store of %d MiB%n",
        VOLUME_MIB, keys.get(), valueBytes, storeMib);
    assertTrue(storeMib > VOLUME_MIB / 4, storeMib + " MiB");
    for (var node : cluster.nodes) {
      // A leader may be handing over to a member that had more room a moment ago.
      node.await(
          "health but for the space",
          Duration.ofSeconds(5),
          () -> node.httpStatus("/health?exclude=NOSPACE") == 200);
      var all = RangeRequest.newBuilder().setKey(key("k/")).setRangeEnd(key("k0"));
      assertEquals(keys.get(), node.kv().range(all.setCountOnly(true).build()).getCount());
    }
  }

  private void delete(LocalCluster cluster, String... prefixes) {
    var first = cluster.nodes.getFirst();
    long revision = 0;
    long before = first.status().getDbSize();
    for (var prefix : prefixes) {
      var deleted =
          first
              .kv()
              .deleteRange(
                  DeleteRangeRequest.newBuilder()
                      .setKey(key(prefix))
                      .setRangeEnd(key(prefix.replaceFirst("/$", "0")))
                      .build());
      keys.addAndGet(-deleted.getDeleted());
      revision = deleted.getHeader().getRevision();
    }
    try {
      first.kv().compact(CompactionRequest.newBuilder().setRevision(revision).build());
    } catch (StatusRuntimeException e) {
      // A full member compacts by itself, and can be first.
      assertEquals(ApiError.COMPACTED.text(), e.getStatus().getDescription());
    }
    for (var node : cluster.nodes) {
      node.await(
          node.name + " has space again",
          PATIENCE,
          () -> node.status().getDbSize() < before * 3 / 4 && node.httpStatus("/health") == 200);
    }
    first.await("a put fits", PATIENCE, () -> puts(first));
  }

  private static boolean puts(NodeProcess node) {
    try {
      Kv.put(node, "again", "yes");
      return true;
    } catch (StatusRuntimeException e) {
      assertEquals(NO_SPACE, e.getMessage());
      return false;
    }
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
