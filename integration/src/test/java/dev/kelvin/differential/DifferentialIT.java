package dev.kelvin.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A little of what {@code make differential} does at length, and with fresh seeds. */
@Tag("beside-others")
@Tag("slow")
class DifferentialIT {
  private static final int PROGRAMS = 30;
  private static final Duration SHRINKING = Duration.ofSeconds(40);

  @BeforeAll
  static void needsEtcd() throws InterruptedException {
    assumeTrue(Pair.etcdIsThere(), "etcd 3.7 is not on PATH");
  }

  @Test
  void programsOfAFixedSeedHaveTheSameAnswersFromEtcdAndKelvin() {
    assertEquals(List.of(), new DifferentialRun(1, PROGRAMS, SHRINKING, System.out).run());
  }
}
