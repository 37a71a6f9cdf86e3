package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.client.Client;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.testing.Tmpfs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster of real nodes, and a client for one thread. */
final class Nodes implements AutoCloseable {
  final List<NodeProcess> all = new ArrayList<>();
  final Client client;
  final Map<NodeProcess, Tmpfs> volumes = new HashMap<>();

  /**
   * @param options of the first node
   */
  Nodes(Path parent, int count, String... options) throws IOException {
    this(parent, count, 0, options);
  }

  /**
   * @param volumeMib the size of a file system for each node; 0 for none
   */
  Nodes(Path parent, int count, int volumeMib, String... options) throws IOException {
    var directory = Files.createTempDirectory(parent, "nodes");
    for (int i = 0; i < count; i++) {
      var node = new NodeProcess(directory, "n" + i, Place.onLoopback().withHeap(256));
      all.add(node);
      if (volumeMib > 0) {
        try {
          volumes.put(node, Tmpfs.mount(directory.resolve(node.name), volumeMib));
        } catch (InterruptedException e) {
          throw new InterruptedIOException();
        }
      }
      if (i == 0) {
        node.start(
                Stream.concat(Stream.of("--bootstrap"), Stream.of(options)).toArray(String[]::new))
            .awaitPeerPort();
      } else {
        node.start("--join", all.getFirst().peerAddress());
      }
    }
    all.forEach(NodeProcess::awaitReady);
    client = new Client(Endpoint.parseList(endpoints()), Duration.ofSeconds(30));
  }

  String endpoints() {
    return all.stream().map(NodeProcess::clientAddress).collect(Collectors.joining(","));
  }

  static PutRequest.Builder putRequest(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value));
  }

  static RangeRequest.Builder rangeRequest(String key, String end) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end));
  }

  static DeleteRangeRequest deleteRequest(String key, String end) {
    return DeleteRangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(end))
        .build();
  }

  /** Returns the revision. */
  long put(String key, String value) {
    return client.call(Method.PUT, putRequest(key, value).build()).getHeader().getRevision();
  }

  /** Deletes the keys below {@code folder/}. */
  void delete(String folder) {
    client.call(Method.DELETE, deleteRequest(folder + "/", folder + "0"));
  }

  /** Returns when the node has removed all that no backup holds. */
  void compact(long revision) {
    client.call(
        Method.COMPACT,
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /** Returns a past time by which the leader has dated the last put. */
  Instant awaitMark() {
    var lastKey =
        Collections.max(state().keys(), Comparator.comparingLong(KeyValue::getModRevision))
            .getKey();
    all.getFirst()
        .await(
            "a mark",
            Duration.ofSeconds(30),
            () -> {
              var versions = VersionsRequest.newBuilder().setKey(lastKey).build();
              long markMillis =
                  client.call(HistoryMethods.VERSIONS, versions).getVersions(0).getTimeMillis();
              return markMillis > 0 && markMillis < System.currentTimeMillis();
            });
    return Instant.now().minusMillis(1);
  }

  /** Copies the disk of the only node, which is stopped meanwhile. */
  void copyDiskTo(Path copy) throws Exception {
    var node = all.getFirst();
    node.stop();
    Backup.copy(node.storeDirectory().getParent(), copy);
    node.start().awaitReady();
  }

  /** Starts the only node from a copy of its disk. */
  void setBackTo(Path copy, String... options) throws Exception {
    var node = all.getFirst();
    var data = node.storeDirectory().getParent();
    node.kill();
    node.wipe();
    Files.move(copy, data);
    node.start(options).awaitReady();
  }

  State state() {
    return State.of(client);
  }

  @Override
  public void close() {
    client.close();
    all.forEach(NodeProcess::close);
    for (var volume : volumes.values()) {
      assertDoesNotThrow(volume::close);
    }
    volumes.clear();
  }
}
