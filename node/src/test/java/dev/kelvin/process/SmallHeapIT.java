package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with the smallest heap that the operator gives. */
class SmallHeapIT {
  @TempDir Path dir;

  private NodeProcess node() {
    var launcher = List.of("env", "KELVIN_JAVA_OPTS=-Xmx96m");
    return new NodeProcess(dir, "n1", Place.onLoopback().startedBy(launcher));
  }

  @Test
  void takesMoreDataThanItsHeapWithALargerCache() throws Exception {
    try (var node = node()) {
      node.start("--bootstrap", "--store-cache-size", "1GiB").awaitReady();
      int keys = 4096;
      Bulk.write(List.of(node), 128, keys);
      assertEquals(1 + keys, node.status().getHeader().getRevision());
    }
  }

  @Test
  void streamsAListToManyClientsThatPause() throws Exception {
    try (var node = node()) {
      node.start("--bootstrap").awaitReady();
      int keys = 64;
      Bulk.write(List.of(node), 2, keys);
      var all =
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("bulk-"))
              .setRangeEnd(ByteString.copyFromUtf8("bulk."))
              .build();
      var kv = node.kv().withDeadlineAfter(2, TimeUnit.MINUTES);
      var streams = Stream.generate(() -> kv.rangeStream(all)).limit(300).toList();
      Thread.sleep(3000);
      try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
        var counts =
            streams.stream()
                .map(
                    parts ->
                        readers.submit(
                            () ->
                                Streams.findLast(Streams.stream(parts))
                                    .orElseThrow()
                                    .getRangeResponse()
                                    .getCount()))
                .toList();
        for (var count : counts) {
          assertEquals(keys, count.get());
        }
      }
    }
  }
}
