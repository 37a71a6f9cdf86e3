package dev.kelvin.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The manual agrees with the code, and its links lead somewhere. */
class ManualTest {
  private static final Path ROOT = Path.of("..");
  private static final Path DOCS = ROOT.resolve("docs");

  private static Map<Path, String> references;

  @BeforeAll
  static void generate() throws IOException {
    references =
        Map.of(
            DOCS.resolve("reference/options.md"), References.options(),
            DOCS.resolve("reference/kvcluster.md"),
                References.fields(ROOT.resolve("crds/kvclusters.kelvin.dev-v1.yml")),
            DOCS.resolve("reference/kvbackup.md"),
                References.fields(ROOT.resolve("crds/kvbackups.kelvin.dev-v1.yml")),
            DOCS.resolve("reference/kvtenant.md"),
                References.fields(ROOT.resolve("crds/kvtenants.kelvin.dev-v1.yml")));
    if (Boolean.getBoolean("kelvin.references.rewrite")) {
      for (var page : references.entrySet()) {
        Files.writeString(page.getKey(), page.getValue());
      }
    }
  }

  @Test
  void theReferencesAreCurrent() throws IOException {
    for (var page : references.entrySet()) {
      assertTrue(
          Files.readString(page.getKey()).equals(page.getValue()),
          page.getKey() + " is stale: run make references");
    }
  }

  @Test
  void everyLinkLeadsToAFileAndAHeading() throws IOException {
    var pages = new ArrayList<>(files(DOCS, ".md"));
    Stream.of("README.md", "CONTRIBUTING.md", "SECURITY.md", "CHANGELOG.md")
        .map(ROOT::resolve)
        .forEach(pages::add);
    var broken = new ArrayList<String>();
    for (var page : pages) {
      for (var link : find("]\\(([^):\\s]+)\\)", Files.readString(page)).toList()) {
        var parts = link.split("#", 2);
        var target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        if (!Files.exists(target) || (parts.length == 2 && !hasHeading(target, parts[1]))) {
          broken.add(page + ": " + link);
        }
      }
    }
    assertEquals(List.of(), broken);
  }

  /** A symptom is code in the first column of a table. "…" stands for a part that varies. */
  @Test
  void everySymptomIsATextOfTheCode() throws IOException {
    var sources = new StringBuilder();
    for (var module : List.of("api", "cli", "store", "node", "operator")) {
      for (var file : files(ROOT.resolve(module + "/src/main"), ".java")) {
        sources.append(Files.readString(file));
      }
    }
    var joined = sources.toString().replaceAll("\"\\s*\\+ \"", "");
    var symptoms =
        find("(?m)^\\|([^|]+)", Files.readString(DOCS.resolve("troubleshooting.md")))
            .flatMap(cell -> find("`([^`]+)`", cell))
            .flatMap(Pattern.compile(" ?… ?")::splitAsStream)
            .toList();
    assertFalse(symptoms.isEmpty());
    assertEquals(List.of(), symptoms.stream().filter(text -> !joined.contains(text)).toList());
  }

  private static boolean hasHeading(Path page, String anchor) throws IOException {
    return find("(?m)^#+ (.*)", Files.readString(page))
        .map(title -> title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'))
        .anyMatch(anchor::equals);
  }

  private static Stream<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }

  private static List<Path> files(Path directory, String suffix) throws IOException {
    try (var all = Files.walk(directory)) {
      return all.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }
}
