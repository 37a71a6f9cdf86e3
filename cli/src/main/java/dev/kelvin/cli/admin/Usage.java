package dev.kelvin.cli.admin;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.argument.ZonedTimes;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.console.Tally;
import dev.kelvin.proto.console.UsageReport;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** The command {@code usage}. */
@NullMarked
public final class Usage {
  private static final Method<UsageRequest, UsageReport> STEP =
      new Method<>("/kelvin.console.v1.Console/Usage", UsageReport.parser(), true, true);
  private static final int ROWS = 30;

  private Usage() {}

  public static int run(Given given, Session session) throws IOException {
    var since = given.text("--since");
    var request =
        UsageRequest.newBuilder()
            .setDescend(true)
            .setPrefix(
                given.parameters().isEmpty()
                    ? ByteString.EMPTY
                    : ByteString.copyFrom(given.bytes(0)))
            .setRecentSeconds(Math.max(1, window(since).toSeconds()));
    ToLongFunction<Tally> score =
        switch (given.text("--sort-by")) {
          case "versions" -> Tally::getVersions;
          case "writes" -> Tally::getRecentWrites;
          default -> Tally::getBytes;
        };
    var report = count(request, session);
    var children =
        report.getChildrenList().stream()
            .sorted(Comparator.comparingLong(score).reversed())
            .limit(ROWS)
            .toList();
    if (session.json()) {
      session.println(
          new Json()
              .bytes("prefix", report.getPrefix())
              .always("recent_revision", report.getRecentRevision())
              .object("total", json -> tally(json, report.getTotal()))
              .objects("children", children, Usage::tally)
              .objects(
                  "largest_keys",
                  report.getLargestKeysList(),
                  (json, key) -> json.bytes("key", key.getKey()).always("bytes", key.getBytes()))
              .toString());
    } else {
      print(report, children, since, session);
    }
    return Exit.OK;
  }

  private static UsageReport count(UsageRequest.Builder request, Session session) {
    try {
      var report = session.call(STEP, request.build(), "add up its keys");
      while (report.hasNext()) {
        session.progress(report.getTotal().getKeys() + " keys");
        report = session.throttling().call(STEP, request.setFrom(report.getNext()).build());
      }
      return report;
    } finally {
      session.progress("");
    }
  }

  private static void tally(Json json, Tally tally) {
    json.bytes("key", tally.getKey())
        .always("keys", tally.getKeys())
        .always("bytes", tally.getBytes())
        .always("versions", tally.getVersions())
        .always("recent_writes", tally.getRecentWrites());
  }

  private static void print(UsageReport report, List<Tally> children, String since, Session session)
      throws IOException {
    var table = new Table("SIZE", "KEYS", "VERSIONS", "WRITES", "PREFIX");
    var others = report.getTotal().toBuilder();
    for (var child : children) {
      row(table, child, Keys.cell(child.getKey(), session));
      others
          .setKeys(others.getKeys() - child.getKeys())
          .setBytes(others.getBytes() - child.getBytes())
          .setVersions(others.getVersions() - child.getVersions())
          .setRecentWrites(others.getRecentWrites() - child.getRecentWrites());
    }
    if (others.getVersions() > 0) {
      row(table, others.build(), "(others)");
    }
    row(table, report.getTotal(), "(total)");
    session.print(table.toString());
    session.println(
        report.getWholeHistory()
            ? "WRITES are all that the history has. Its times do not go back " + since + "."
            : "WRITES are those of the last " + since + ".");
    if (report.getLargestKeysCount() > 0) {
      var largest = new Table("SIZE", "LARGEST KEYS");
      report
          .getLargestKeysList()
          .forEach(
              key -> largest.row(Bytes.size(key.getBytes()), Keys.cell(key.getKey(), session)));
      session.print("\n" + largest);
    }
  }

  private static void row(Table table, Tally tally, String name) {
    table.row(
        Bytes.size(tally.getBytes()),
        Long.toString(tally.getKeys()),
        Long.toString(tally.getVersions()),
        Long.toString(tally.getRecentWrites()),
        name);
  }

  private static Duration window(String since) {
    return ZonedTimes.parse("--since", since)
        .map(time -> Duration.between(time, Instant.now()))
        .orElseGet(() -> Durations.positive("--since", since));
  }
}
