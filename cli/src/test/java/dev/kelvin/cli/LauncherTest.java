package dev.kelvin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code bin/kelvin}, in a checkout and as images and packages have it. The JVM is a stand-in that
 * prints its arguments.
 */
class LauncherTest {
  private static final String NODE = "kelvin.jar";

  @TempDir Path directory;

  @BeforeEach
  void install() throws IOException {
    var java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
    for (var script : scripts()) {
      Files.createDirectory(script.getParent());
      Files.copy(Path.of("..", "bin", "kelvin"), script);
    }
    for (var jar :
        List.of(
            "package/kelvin.jar",
            "package/cli/kelvin-cli.jar",
            "package/backup/kelvin-backup.jar",
            "node/target/kelvin/kelvin.jar",
            "cli/target/kelvin-cli/kelvin-cli.jar",
            "backup/target/kelvin-backup/kelvin-backup.jar")) {
      Files.createDirectories(directory.resolve(jar).getParent());
      Files.createFile(directory.resolve(jar));
    }
  }

  private String started(Path script, String line) throws Exception {
    var command = new ArrayList<>(List.of("/bin/sh", script.toString()));
    command.addAll(List.of(line.split(" ")));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder
        .environment()
        .merge("PATH", directory.resolve("jdk/bin") + ":", (old, own) -> own + old);
    var process = builder.start();
    var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
    return said;
  }

  private List<Path> scripts() {
    return List.of(directory.resolve("bin/kelvin"), directory.resolve("package/kelvin"));
  }

  @ParameterizedTest
  @CsvSource({
    "help server, server --help, true",
    "help snapshot status, snapshot status --help, true",
    "--help admin, admin --help, true",
    "help get, get --help, false",
    "help, --help, false"
  })
  void helpOfACommandIsAskedOfItsProgram(String help, String option, boolean ofNode)
      throws Exception {
    for (var script : scripts()) {
      var started = started(script, help);
      assertEquals(started(script, option), started);
      assertTrue(started.endsWith(option.replace(' ', '\n') + "\n"), started);
      assertEquals(ofNode, started.contains("/" + NODE), started);
    }
  }

  @Test
  void aLinkNamedEtcdStartsANodeWithEtcdsFlags() throws Exception {
    for (var script : scripts()) {
      var etcd = directory.resolve("etcd");
      Files.deleteIfExists(etcd);
      Files.createSymbolicLink(etcd, script.toRealPath());
      var started = started(etcd, "--name n1");
      assertTrue(started.contains("/" + NODE), started);
      assertTrue(started.endsWith("\netcd\n--name\nn1\n"), started);
    }
  }

  @Test
  void aLinkNamedEtcdctlRunsItsCommands() throws Exception {
    for (var script : scripts()) {
      var etcdctl = directory.resolve("etcdctl");
      Files.deleteIfExists(etcdctl);
      Files.createSymbolicLink(etcdctl, script.toRealPath());
      var started = started(etcdctl, "endpoint health");
      assertFalse(started.contains("/" + NODE), started);
      assertTrue(started.endsWith("\netcdctl\nendpoint\nhealth\n"), started);
    }
  }

  @Test
  void onlyBackupsAndMigrationsGetTheBackupLibraries() throws Exception {
    for (var script : scripts()) {
      assertTrue(started(script, "help backup run").endsWith("BackupMain\nbackup\nrun\n--help\n"));
      assertTrue(started(script, "help migrate").endsWith("MigrateMain\nmigrate\n--help\n"));
      assertFalse(started(script, "server").contains("kelvin-backup.jar"));
    }
  }

  @Test
  void binHidesNoProgramThatTheBuildCalls() {
    for (var name : List.of("install", "make", "mvn", "java", "docker", "helm", "kubectl")) {
      assertFalse(Files.exists(Path.of("..", "bin", name)), name);
    }
  }

  @Test
  void argumentsArePassedOnAsTheyAre() throws Exception {
    for (var script : scripts()) {
      assertTrue(started(script, "put help --help").endsWith("put\nhelp\n--help\n"));
    }
  }
}
