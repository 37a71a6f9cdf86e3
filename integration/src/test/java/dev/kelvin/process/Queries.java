package dev.kelvin.process;

import static java.util.stream.Collectors.toCollection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The queries of the operator's chart, alerts and dashboard, and what they name: as much of PromQL
 * as is used there.
 */
final class Queries {
  private static final Path FILES = Path.of("..", "charts", "kelvin-operator", "files");
  private static final Pattern ALERT =
      Pattern.compile("(?m)^( *)expr: (?:\\|-\\n((?:\\1 .*\\n)+)|(.+))");
  private static final Pattern PANEL = Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"");

  private static final Pattern GROUPING = Pattern.compile("\\b(?:by|on) \\(([^)]*)\\)");
  private static final Pattern SELECTOR =
      Pattern.compile("\\b([a-z]+(?:_[a-z0-9]+)+)\\b(?!\\()(?:\\{([^}]*)})?");
  private static final Pattern MATCHER = Pattern.compile("(\\w+)(=~|!=|=)\"([^\"]*)\"");

  /** Prometheus gives these to all that it scrapes; le is a bucket's. */
  private static final Set<String> ADDED = Set.of("namespace", "job", "instance", "pod", "le");

  private Queries() {}

  static List<String> ofAlerts() throws IOException {
    return ALERT
        .matcher(Files.readString(FILES.resolve("alerts.yaml")))
        .results()
        .map(m -> m.group(2) != null ? m.group(2) : m.group(3))
        .toList();
  }

  static List<String> ofDashboard() throws IOException {
    return PANEL
        .matcher(Files.readString(FILES.resolve("dashboard.json")))
        .results()
        .map(m -> m.group(1).replace("\\\"", "\""))
        .toList();
  }

  /**
   * What the query asks for that is not on the page; the operator's own series are not looked for.
   */
  static List<String> missing(String query, Scrape page) {
    var missing = new ArrayList<String>();
    var labels = new TreeSet<>(ADDED);
    boolean ofNodes = false;
    var selectors = SELECTOR.matcher(GROUPING.matcher(query).replaceAll(""));
    while (selectors.find()) {
      var name = selectors.group(1);
      if (name.startsWith("kelvin_cluster_") || name.startsWith("kelvin_operator_")) {
        // The operator labels its series with the name of the KvCluster.
        labels.add("name");
        continue;
      }
      ofNodes = true;
      var found = page.samples.stream().filter(s -> s.name().equals(name));
      var matchers = selectors.group(2) == null ? "" : selectors.group(2);
      for (var matcher : MATCHER.matcher(matchers).results().toList()) {
        if (!ADDED.contains(matcher.group(1))) {
          found =
              found.filter(
                  s -> matches(s.labels(), matcher.group(1), matcher.group(2), matcher.group(3)));
        }
      }
      var samples = found.toList();
      if (samples.isEmpty()) {
        missing.add(selectors.group());
      }
      samples.forEach(s -> labels.addAll(s.labels().keySet()));
    }
    if (ofNodes) {
      GROUPING
          .matcher(query)
          .results()
          .flatMap(m -> List.of(m.group(1).split(", ")).stream())
          .filter(label -> !labels.contains(label))
          .collect(toCollection(() -> missing));
    }
    return missing;
  }

  private static boolean matches(
      Map<String, String> labels, String name, String operator, String value) {
    var found = labels.get(name);
    return found != null
        && switch (operator) {
          case "=" -> found.equals(value);
          case "!=" -> !found.equals(value);
          default -> found.matches(value);
        };
  }
}
