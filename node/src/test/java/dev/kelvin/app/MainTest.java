package dev.kelvin.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.store.Feed;
import dev.kelvin.store.Store;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.testing.Finished;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program in a process of its own, for what belongs to a whole process. */
class MainTest {
  @TempDir Path directory;

  /**
   * Runs the program where people write other digits.
   *
   * @return what it writes to standard output
   */
  private static String run(int exit, String... args) throws Exception {
    var command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Duser.language=fa",
                "-Duser.country=IR",
                "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of(args));
    var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().keySet().removeIf(variable -> variable.startsWith("KELVIN_"));
    var result = Finished.run(builder);
    assertEquals(exit, result.exit(), result.out());
    return result.out();
  }

  private static String freeAddress() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }

  private Path snapshot() throws IOException {
    var file = directory.resolve("saved.db");
    var there = FileStoreDirectory.open(directory.resolve("store"));
    try (var store = Store.open(there, StoreConfig.sized(4 << 20, 4 << 20))) {
      var feed = new Feed(store);
      feed.add(Feed.put("k", "v"));
      feed.apply();
      try (var export = store.export(SnapshotExport.Format.NATIVE, 0, "1.2.3");
          var out = Files.newOutputStream(file)) {
        for (var bytes = export.next(4096); bytes != null; bytes = export.next(4096)) {
          out.write(bytes);
        }
        out.write(export.digest());
      }
    }
    return file;
  }

  @Test
  void jsonHasTheSameDigitsInEveryLocale() throws Exception {
    var out = run(0, "snapshot", "status", snapshot().toString(), "--output=json");
    assertTrue(out.contains("\"totalKey\":1,"), out);
  }

  @Test
  void theFirstLineOfTheLogIsThereBeforeTheDataAreOpenAndIsJson() throws Exception {
    // A file in place of the directory ends the start where the data would be opened.
    var file = Files.createFile(directory.resolve("file"));
    var out =
        run(
            1,
            "server",
            "--log-json",
            "--data-dir=" + file,
            "--listen-client=" + freeAddress(),
            "--listen-peer=" + freeAddress(),
            "--listen-http=" + freeAddress());
    var first = out.lines().findFirst().orElse("");
    assertTrue(first.startsWith("{\"timestamp\":"), out);
    assertTrue(first.endsWith(",\"message\":\"Opening the data directory " + file + "\"}"), out);
  }
}
