package dev.kelvin.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.client.Client;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import java.time.Duration;
import java.util.Random;

/** Fills a cluster without TLS and users with values of 1 MiB that do not compress. */
final class Filler implements AutoCloseable {
  private final Forward forward;
  private final Client client;
  private int keys;

  Filler(Scenario scenario, String cluster) {
    forward = Forward.to(scenario, "pod/" + cluster + "-0", 2379);
    client =
        new Client(Endpoint.parseList("127.0.0.1:" + forward.port(2379)), Duration.ofMinutes(1));
  }

  /** The number of keys whose writes were acknowledged. */
  int keys() {
    return keys;
  }

  /** Returns how many keys the cluster took before it refused one for lack of space. */
  int put(int count) {
    int before = keys;
    try {
      for (; keys < before + count; keys++) {
        client.call(
            Method.PUT, PutRequest.newBuilder().setKey(key(keys)).setValue(value(keys)).build());
      }
    } catch (ServerException e) {
      assertEquals("etcdserver: mvcc: database space exceeded", e.getMessage());
    }
    return keys - before;
  }

  /** Reads every value back. */
  void check() {
    for (int i = 0; i < keys; i++) {
      var read = client.call(Method.RANGE, RangeRequest.newBuilder().setKey(key(i)).build());
      assertEquals(value(i), read.getKvs(0).getValue());
    }
  }

  void deleteAndCompact() {
    var all = DeleteRangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(keys));
    var deleted = client.call(Method.DELETE, all.build());
    assertEquals(keys, deleted.getDeleted());
    keys = 0;
    try {
      client.call(
          Method.COMPACT,
          CompactionRequest.newBuilder().setRevision(deleted.getHeader().getRevision()).build());
    } catch (ServerException e) {
      // A full member compacts by itself, and can be first.
      assertEquals(ApiError.COMPACTED.text(), e.getMessage());
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("filler/%06d".formatted(number));
  }

  private static ByteString value(int number) {
    var value = new byte[1 << 20];
    new Random(number).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  @Override
  public void close() {
    client.close();
    forward.close();
  }
}
