package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * {@code kelvin backup} for one target. The commands run in this JVM, which is quicker.
 *
 * @param target its URL, and the options for it
 */
record Backup(Path directory, List<String> target, String endpoints) {
  record Result(int exit, String out, String err) {}

  static Backup inDirectory(Path directory, String endpoints) throws IOException {
    return new Backup(
        directory,
        List.of("file://" + Files.createDirectories(directory.resolve("target"))),
        endpoints);
  }

  List<String> arguments(String verb, String... options) {
    return argumentsOf("backup", verb, options);
  }

  List<String> argumentsOf(String group, String verb, String... options) {
    return Stream.of(
            List.of(group, verb), target, List.of("--work-dir=" + directory), List.of(options))
        .flatMap(List::stream)
        .toList();
  }

  Result run(String verb, String... options) {
    return runAs("backup", verb, options);
  }

  Result runAs(String group, String verb, String... options) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int exit =
        dev.kelvin.cli.Main.run(
            BackupMain.PROGRAM,
            argumentsOf(group, verb, options).toArray(String[]::new),
            Map.of("KELVIN_ENDPOINTS", endpoints),
            InputStream.nullInputStream(),
            out,
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return new Result(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static String[] with(String[] options, String more) {
    return Stream.concat(Stream.of(options), Stream.of(more)).toArray(String[]::new);
  }

  JsonObject ok(String verb, String... options) {
    var result = run(verb, with(options, "--json"));
    assertEquals(0, result.exit, result.err);
    return JsonParser.parseString(result.out).getAsJsonObject();
  }

  void fails(String reason, String text, String verb, String... options) {
    var result = run(verb, with(options, "--json"));
    assertEquals(reason.equals("InvalidOption") ? 2 : 1, result.exit, result.toString());
    assertTrue(
        result.out.contains("\"reason\":\"" + reason + "\"") && result.err.contains(text),
        result.toString());
  }

  Path restoredFile() {
    return directory.resolve("restored.db");
  }

  /** Returns what is in the restored file. */
  State restore(String... options) throws IOException {
    Files.deleteIfExists(restoredFile());
    var result = ok("restore", with(options, "--output=" + restoredFile()));
    var state = State.ofSnapshot(restoredFile(), Files.createTempDirectory(directory, "store"));
    assertEquals(
        state.revision(),
        result.get(result.has("bumpedRevision") ? "bumpedRevision" : "revision").getAsLong());
    return state;
  }

  void restoreFails(String reason, String text, String... options) throws IOException {
    Files.deleteIfExists(restoredFile());
    fails(reason, text, "restore", with(options, "--output=" + restoredFile()));
    assertFalse(Files.exists(restoredFile()));
  }

  /** The files of a target in a directory whose names end so, the oldest first. */
  List<Path> files(String end) throws IOException {
    try (var files = Files.walk(directory.resolve("target"))) {
      return files.filter(file -> file.toString().endsWith(end)).sorted().toList();
    }
  }

  /** Copies a directory into another, which may have files already. */
  static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (var file : files.toList()) {
        var copy = to.resolve(from.relativize(file));
        if (Files.isDirectory(file)) {
          Files.createDirectories(copy);
        } else {
          Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }
}
