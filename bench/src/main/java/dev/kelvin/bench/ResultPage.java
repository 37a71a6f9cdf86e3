package dev.kelvin.bench;

import dev.kelvin.bench.report.Machine;
import dev.kelvin.bench.report.Table;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.bench.scenario.Pages;
import dev.kelvin.bench.scenario.Standing;
import dev.kelvin.commandline.Given;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;

/**
 * The results of a comparison in a Markdown page.
 *
 * @param given the options of the comparison
 * @param versions the programs that were measured
 */
record ResultPage(Given given, String versions, Verdicts verdicts) {
  private static final String TLS_DESCRIPTION =
      """
      Clients and nodes use TLS, and show certificates to each other. Everything else is as \
      above, unless the command has other options. With its default options, etcd serves gRPC \
      with TLS through Go's HTTP server, and without TLS directly.

      Kelvin uses the JDK's TLS. BoringSSL (`netty-tcnative`) takes as much CPU for puts, for \
      short reads and for values of 100 kB, and would be a second native library.""";

  /** Puts the results into a file: into a section of their own, or before all sections. */
  void update(Path file) throws IOException {
    var page = Files.exists(file) ? Files.readString(file) : "";
    var alone = Section.chosen(given);
    if (alone.isPresent()) {
      page = withSection(page, section(alone.get().title, alone.get().description));
    } else if (given.flag("--tls")) {
      page = withSection(page, section("With TLS", TLS_DESCRIPTION));
    } else {
      page = beginning() + sections(page);
    }
    Files.writeString(file, page);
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

  private String section(String title, String description) {
    return """
        ## %s

        %s
        %s

        %s\
        """
        .formatted(title, conditions(), description, verdicts.table().markdown());
  }

  private String conditions() {
    var options = given.toString();
    return """
        - Date: %s
        - Machine: %s
        - Versions: %s
        - Command: `make bench%s`
        """
        .formatted(
            LocalDate.now(ZoneOffset.UTC),
            Machine.describe(),
            versions,
            options.isEmpty() ? "" : " BENCH=\"" + options + "\"");
  }

  /** Returns the page up to its first section: how was measured, and the table. */
  private String beginning() {
    return """
        # Kelvin beside etcd

        %s
        Both systems run three nodes on this machine, with fsync on. The load generator runs on \
        the same machine.

        - **Load:** %s keys, values of %s bytes, and %s clients over %s connections, which are \
        spread over the nodes.
        - **Rounds:** %s rounds of %s s, each after %s s of warm-up. The systems take turns. A row \
        shows the median of the rounds. Before the first round, both systems got each kind of call \
        for %s s. The watchers get fewer puts, so their warm-up takes %d times as long.
        - **CPU** is the CPU time of the three nodes together, per operation.
        - **One client** sends one request at a time, to the leader.
        - **Start:** the first 30 s begin when all nodes of a system have restarted and serve.
        - **Failover** is the time from `kill -9` of the leader to the first acknowledgement of a \
        write that was sent after the leader's end. One client writes to each node meanwhile.
        - **Cache SETs** are compared with etcd's puts, with the same number of connections and of \
        requests under way.
        - **Pages** are read while another client puts %d keys a second.

        *Ratio* is Kelvin's number divided by etcd's. *Target* is what Kelvin has to reach: a \
        multiple (×) of etcd's number, or a limit.

        %s\
        """
        .formatted(
            conditions(),
            given.text("--keys"),
            given.text("--value-size"),
            given.text("--clients"),
            given.text("--connections"),
            given.text("--rounds"),
            Table.plain(given.decimal("--duration"), 0),
            Table.plain(given.decimal("--warm-up"), 0),
            Table.plain(given.decimal("--first-warm-up"), 0),
            Standing.FIRST_WARM_UP_FACTOR,
            Pages.PUTS_PER_SECOND,
            verdicts.table().markdown());
  }
}
