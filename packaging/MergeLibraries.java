import static java.util.jar.Attributes.Name.CLASS_PATH;
import static java.util.jar.JarFile.MANIFEST_NAME;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Merges most libraries of a program into one jar: {@code java MergeLibraries.java PROGRAM.jar}. A
 * JVM opens every jar of its class path at the start, and searches each one for every resource.
 *
 * <p>The uber-jar of Quarkus would lose the libraries' licences, and hide some of them from
 * scanners for vulnerabilities.
 */
final class MergeLibraries {
  private static final String MERGED = "lib/libraries.jar";
  private static final String SERVICES = "META-INF/services/";

  /** A signature, or a class for newer versions of Java. */
  private static final Predicate<String> NEEDS_MANIFEST =
      Pattern.compile("META-INF/(.*[.]SF|versions/.*(?<!module-info)[.]class)").asMatchPredicate();

  /** Equal builds have equal files. */
  private static final LocalDateTime TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

  private MergeLibraries() {}

  public static void main(String[] args) throws IOException {
    var program = Path.of(args[0]);
    var files = read(program);
    var manifest = new Manifest(new ByteArrayInputStream(files.get(MANIFEST_NAME)));
    var classPath = new ArrayList<>(List.of(MERGED));
    var merged = new LinkedHashMap<>(Map.of(MANIFEST_NAME, bytes(new Manifest())));
    for (var name : manifest.getMainAttributes().getValue(CLASS_PATH).strip().split(" +")) {
      var library = program.resolveSibling(name);
      if (staysApart(library)) {
        classPath.add(name);
      } else {
        add(library, merged);
        Files.delete(library);
      }
    }
    write(program.resolveSibling(MERGED), merged);
    manifest.getMainAttributes().put(CLASS_PATH, String.join(" ", classPath));
    files.put(MANIFEST_NAME, bytes(manifest));
    write(program, files);
  }

  /** Scanners know a library by its {@code pom.properties}, or else only by its own file. */
  private static boolean staysApart(Path library) throws IOException {
    try (var jar = new ZipFile(library.toFile())) {
      var names = jar.stream().map(ZipEntry::getName).toList();
      return names.stream().anyMatch(NEEDS_MANIFEST)
          || names.stream().noneMatch(name -> name.endsWith("/pom.properties"));
    }
  }

  /** A file whose name is taken, such as a licence, goes into a folder for its library. */
  private static void add(Path library, Map<String, byte[]> merged) throws IOException {
    for (var file : read(library).entrySet()) {
      var name = file.getKey();
      var earlier = merged.putIfAbsent(name, file.getValue());
      if (earlier == null || name.endsWith("/")) {
        continue;
      }
      if (name.startsWith(SERVICES)) {
        var both = new ByteArrayOutputStream();
        both.write(earlier);
        both.write('\n');
        both.write(file.getValue());
        merged.put(name, both.toByteArray());
      } else {
        merged.put("META-INF/libraries/" + library.getFileName() + "/" + name, file.getValue());
      }
    }
  }

  private static byte[] bytes(Manifest manifest) throws IOException {
    var bytes = new ByteArrayOutputStream();
    manifest.write(bytes);
    return bytes.toByteArray();
  }

  private static Map<String, byte[]> read(Path jar) throws IOException {
    var files = new LinkedHashMap<String, byte[]>();
    try (var zip = new ZipFile(jar.toFile())) {
      for (var entry : zip.stream().toList()) {
        files.put(entry.getName(), zip.getInputStream(entry).readAllBytes());
      }
    }
    return files;
  }

  private static void write(Path jar, Map<String, byte[]> files) throws IOException {
    try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
      for (var file : files.entrySet()) {
        var entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(TIME);
        zip.putNextEntry(entry);
        zip.write(file.getValue());
      }
    }
  }
}
