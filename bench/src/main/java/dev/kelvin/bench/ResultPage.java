package dev.kelvin.bench;

import dev.kelvin.bench.cluster.Delays;
import dev.kelvin.bench.report.Machine;
import dev.kelvin.bench.report.Report;
import dev.kelvin.commandline.Given;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of a comparison in a Markdown page.
 *
 * @param given the options of the comparison
 * @param versions the programs that were measured
 */
record ResultPage(Given given, Delays delays, String versions, Report report) {
  /** Puts the results into their section of a page, and their plot into a folder beside it. */
  void update(Path file) throws IOException {
    var page = Files.exists(file) ? Files.readString(file) : "# Kelvin beside etcd\n";
    var alone = Section.chosen(given);
    var title =
        alone.map(section -> section.title).orElse("Small values")
            + (given.flag("--tls") ? ", with TLS" : "")
            + (delays.equals(Delays.NONE) ? "" : ", round trip " + delays.title());
    var section =
        """
        ## %s
        %s

        %s%s
        `make bench BENCH="%s"`%s
        """
            .formatted(
                title,
                alone.map(each -> each.description).orElseGet(this::description),
                plot(file, title),
                report.markdown(),
                given,
                conditions(page));
    Files.writeString(file, withSection(page, section));
  }

  /** Writes the plot, and returns the paragraph that shows it; nothing if there is no plot. */
  private String plot(Path page, String title) throws IOException {
    var svg = report.svg();
    if (svg.isEmpty()) {
      return "";
    }
    var plot =
        "plots/" + title.toLowerCase(Locale.ROOT).replace("'", "").replaceAll("\\W+", "-") + ".svg";
    Files.createDirectories(page.resolveSibling("plots"));
    Files.writeString(page.resolveSibling(plot), svg.get());
    return "![The ratios of the table](" + plot + ")\n\n";
  }

  /** Returns the sections of a page. */
  static String sections(String page) {
    int first = page.indexOf("\n## ");
    return first < 0 ? "" : page.substring(first);
  }

  /**
   * Replaces the section with the same heading. A page without one gets it before all other
   * sections.
   */
  static String withSection(String page, String section) {
    var heading = section.substring(0, section.indexOf('\n') + 1);
    int old = page.indexOf("\n" + heading);
    int at = old < 0 ? page.length() - sections(page).length() : old;
    var others = sections(old < 0 ? page : page.substring(old + 1));
    return page.substring(0, at) + "\n" + section + others;
  }

  /** Returns the machine and the versions, unless the introduction of the page names them. */
  private String conditions(String page) {
    var introduction = page.substring(0, page.length() - sections(page).length());
    return Stream.of(Machine.describe(), versions)
        .filter(condition -> !introduction.contains(condition))
        .map(condition -> "; " + condition)
        .collect(Collectors.joining());
  }

  private String description() {
    return """
        %s clients work on %s keys with values of %s bytes. *One client* talks to the leader. A \
        *failover* lasts from `kill -9` of the leader to the next acknowledged write."""
        .formatted(given.text("--clients"), given.text("--keys"), given.text("--value-size"));
  }
}
