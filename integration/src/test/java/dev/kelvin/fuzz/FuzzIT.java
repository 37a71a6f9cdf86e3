package dev.kelvin.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A little of what {@code make fuzz} does at length, and with fresh seeds. */
@Tag("beside-others")
@Tag("slow")
class FuzzIT {
  private static final long FRAMES = 10_000;

  @Test
  void framesOfAFixedSeedDisturbNobody() throws Exception {
    var protocols = EnumSet.allOf(Protocol.class);
    var plan = new FuzzRun.Plan(1, FRAMES, protocols, 1, -1, -1, true, Path.of("target", "fuzz"));
    assertEquals(List.of(), new FuzzRun(plan, System.out).run());
  }
}
