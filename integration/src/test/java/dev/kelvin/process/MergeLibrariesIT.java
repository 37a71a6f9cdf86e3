package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.testing.Finished;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The step of the build that gives the node's program fewer jars. */
@Tag("beside-others")
class MergeLibrariesIT {
  private static final String MANIFEST = "META-INF/MANIFEST.MF";
  private static final String SERVICE = "META-INF/services/Service";

  @TempDir Path dir;

  private Path jar(String name, Map<String, String> files) throws IOException {
    var jar = dir.resolve(name);
    Files.createDirectories(jar.getParent());
    try (var zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (var file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(file.getKey()));
        zip.write(file.getValue().getBytes(UTF_8));
      }
    }
    return jar;
  }

  private static String text(ClassLoader loader, String name) throws IOException {
    try (var in = loader.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void theProgramKeepsAllServicesLicencesAndVersionsOfItsLibraries() throws Exception {
    jar("lib/a.jar", Map.of("a/pom.properties", "", "LICENSE", "of a", SERVICE, "A"));
    jar("lib/b.jar", Map.of("b/pom.properties", "", "LICENSE", "of b", SERVICE, "B"));
    jar("lib/unnamed.jar", Map.of("U.class", "unnamed"));
    jar("lib/signed.jar", Map.of("s/pom.properties", "", "META-INF/MAKER.SF", ""));
    jar(
        "lib/versions.jar",
        Map.of(
            MANIFEST,
            "Multi-Release: true\n",
            "v/pom.properties",
            "",
            "V.class",
            "old",
            "META-INF/versions/21/V.class",
            "new"));
    var classPath =
        "Class-Path: lib/a.jar lib/b.jar lib/unnamed.jar lib/signed.jar lib/versions.jar\n";
    var program = jar("program.jar", Map.of(MANIFEST, "Manifest-Version: 1.0\n" + classPath));

    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Finished.run(new ProcessBuilder(java, "../packaging/MergeLibraries.java", program.toString()))
        .ok();

    assertEquals(
        Set.of("libraries.jar", "unnamed.jar", "signed.jar", "versions.jar"),
        Set.of(dir.resolve("lib").toFile().list()));
    try (var loader = new URLClassLoader(new URL[] {program.toUri().toURL()}, null)) {
      assertEquals("A\nB", text(loader, SERVICE));
      assertEquals("of a", text(loader, "LICENSE"));
      assertEquals("of b", text(loader, "META-INF/libraries/b.jar/LICENSE"));
      assertEquals("unnamed", text(loader, "U.class"));
      assertEquals("new", text(loader, "V.class"));
    }
  }
}
