package dev.kelvin.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class GeneratorTest {
  @Test
  void everyPathOfTheJsonGatewayIsDrawn() {
    var missing = new TreeSet<String>();
    for (var rpc : Rpc.values()) {
      missing.addAll(List.of(rpc.paths));
    }
    var seeds = new Random(1);
    for (int i = 0; i < 2000; i++) {
      for (var step : Generator.program(seeds.nextLong())) {
        if (step instanceof Step.Call call) {
          missing.remove(call.path());
        } else if (step instanceof Step.Watch(int stream, var request)
            && stream == Watching.JSON
            && request.hasCreateRequest()) {
          missing.removeAll(List.of(Rpc.WATCH.paths));
        }
      }
    }
    assertEquals(Set.of(), missing);
  }
}
