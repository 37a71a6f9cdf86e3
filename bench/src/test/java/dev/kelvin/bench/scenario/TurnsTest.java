package dev.kelvin.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.bench.cluster.EtcdCluster;
import dev.kelvin.bench.scenario.Turns.Side;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TurnsTest {
  @Test
  void theSideThatBeginsChangesWithEachRoundAndEachRow(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (var unstarted = new EtcdCluster(Path.of("etcd"), directory)) {
      var order = new StringBuilder();
      var reference = new Side(unstarted, _ -> () -> order.append('r'));
      var subject = new Side(unstarted, _ -> () -> order.append('s'));
      var turns = new Turns(2, new PrintWriter(Writer.nullWriter()));
      turns.time("one", reference, subject);
      turns.time("two", reference, subject);
      assertEquals("rssrrs" + "srrssr", order.toString());
    }
  }
}
