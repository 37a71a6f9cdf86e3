package dev.kelvin.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.TinyServer;
import dev.kelvin.bench.load.Template;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class PagesTest {
  @Test
  void eachPageBeginsAfterTheLastKeyOfTheOneBefore() throws IOException {
    try (var server = new TinyServer();
        var connections = server.connect(1)) {
      for (int i = 0; i < 3 * Pages.KEYS; i++) {
        var key = ByteString.copyFrom(Template.key(i, 16));
        server.data.put(key.toStringUtf8(), KeyValue.newBuilder().setKey(key).build());
      }
      var read = new ArrayList<String>();
      Pages.read(
          connections.get(0),
          ByteString.copyFromUtf8("k"),
          ByteString.copyFromUtf8("l"),
          0,
          2,
          page -> page.getKvsList().forEach(kv -> read.add(kv.getKey().toStringUtf8())));
      assertEquals(server.data.keySet().stream().limit(2L * Pages.KEYS).toList(), read);
    }
  }
}
