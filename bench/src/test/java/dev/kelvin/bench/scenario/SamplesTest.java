package dev.kelvin.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.bench.report.Verdicts;
import java.io.PrintWriter;
import java.io.Writer;
import org.junit.jupiter.api.Test;

class SamplesTest {
  private static Samples samples(double warmUp, double... rounds) {
    var samples = new Samples("any", new PrintWriter(Writer.nullWriter()));
    samples.warmUp(true);
    samples.atLeast("rate", warmUp, 1, 0);
    samples.warmUp(false);
    for (double number : rounds) {
      samples.atLeast("rate", number, 1, 0);
      samples.atMost("time", number, 1, 0);
    }
    return samples;
  }

  @Test
  void rowsJudgeTheMediansOfTheRoundsAfterTheWarmUp() {
    var verdicts = new Verdicts();
    samples(1000, 10, 90, 20).judge(samples(1, 50, 40, 5), verdicts);
    assertEquals(
        """
        | what | etcd | Kelvin | ratio | target | holds |
        |---|---:|---:|---:|---:|---:|
        | rate | 20 | 40 | 2.00 | ≥ 1 × | yes |
        | time | 20 | 40 | 2.00 | ≤ 1 × | no |
        """,
        verdicts.table().markdown());
  }
}
