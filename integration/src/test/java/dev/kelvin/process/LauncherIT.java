package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.testing.Finished;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the build prepared for short starts is used: the JVM alone would not tell. */
@Tag("beside-others")
class LauncherIT {
  /** Refuses to run without the AOT cache. */
  private static final String CACHE_REQUIRED = "-XX:AOTMode=on";

  @TempDir Path dir;

  private static Finished run(String javaOptions, String... arguments) throws Exception {
    var command = new ArrayList<>(List.of(NodeProcess.KELVIN.toString()));
    command.addAll(List.of(arguments));
    var builder = NodeProcess.command(command);
    builder.environment().put("KELVIN_JAVA_OPTS", javaOptions);
    return run(builder);
  }

  private static Finished run(ProcessBuilder builder) throws Exception {
    return Finished.run(builder.redirectErrorStream(true));
  }

  @Test
  void theAheadOfTimeCacheFitsTheJvmAndItsOptions() throws Exception {
    for (var program : new String[] {"server", "get"}) {
      var said = run(CACHE_REQUIRED, program, "--help");
      assertEquals(0, said.exit(), said.out());
      assertTrue(said.out().startsWith("Usage: kelvin "), said.out());
      var other = run(CACHE_REQUIRED + " -XX:-UseCompressedClassPointers", program, "--help");
      assertNotEquals(0, other.exit(), "the cache is not checked: " + other.out());
    }
  }

  @Test
  void worksThroughALinkToItsDirectoryAndWithoutALocale() throws Exception {
    var bin =
        Files.createSymbolicLink(
            dir.resolve("bin"), NodeProcess.KELVIN.toAbsolutePath().getParent());
    // The shell spells the name, because this JVM may have no locale either.
    var script = "LC_ALL=C \"$0\" snapshot status \"$(printf 'm\\303\\274nchen.db')\"";
    var said = run(NodeProcess.command(List.of("sh", "-c", script, bin + "/kelvin")));
    assertTrue(said.out().matches("kelvin: .*m\u00fcnchen.db.*\n"), said.out());
  }

  @Test
  void aRefusedStartWritesNoCertificateIntoTheDirectoryOfAnEtcd() throws Exception {
    Files.createDirectories(dir.resolve("member/snap"));
    var said =
        run(
            "",
            "etcd",
            "--data-dir=" + dir,
            "--auto-tls",
            "--listen-peer-urls=http://127.0.0.1:" + FreePorts.take(),
            "--listen-client-urls=https://127.0.0.1:" + FreePorts.take());
    assertTrue(said.out().contains("holds an etcd member"), said.out());
    assertFalse(Files.exists(dir.resolve("fixtures")));
  }

  @Test
  void theNativeLibraryIsNotUnpackedAtTheStart() throws Exception {
    try (var node = new NodeProcess(dir, "n1")) {
      node.start("--bootstrap").awaitReady();
      node.stop();
    }
    var said =
        run("-Djava.io.tmpdir=" + dir.resolve("nowhere"), "inspect", dir.resolve("n1").toString());
    assertEquals(0, said.exit(), said.out());
  }
}
