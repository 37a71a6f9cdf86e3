package dev.kelvin.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ProgramsTest {
  /** Starts a program, prints its process ID, and waits for it. */
  static final class Run {
    public static void main(String[] args) throws IOException, InterruptedException {
      var program = Programs.start(new ProcessBuilder("sleep", "60"));
      System.out.println(program.pid());
      program.waitFor();
    }
  }

  @Test
  void aRunThatIsStoppedEndsItsPrograms() throws IOException, InterruptedException {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var run =
        new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Run.class.getName())
            .start();
    var program = ProcessHandle.of(Long.parseLong(run.inputReader().readLine())).orElseThrow();
    run.destroy();
    run.waitFor();
    assertFalse(program.isAlive());
  }
}
