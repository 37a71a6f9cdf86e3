package dev.kelvin.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.TinyServer;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BulkPutsTest {
  @Test
  void eachNumberIsPutOnce() throws Exception {
    try (var server = new TinyServer();
        var connections = server.connect(2)) {
      int failed =
          BulkPuts.run(
              connections,
              1000,
              1250,
              number ->
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8(Integer.toString(number))));
      assertEquals(0, failed);
      assertEquals(
          IntStream.range(1000, 1250).mapToObj(Integer::toString).toList(),
          List.copyOf(server.data.keySet()));
    }
  }
}
