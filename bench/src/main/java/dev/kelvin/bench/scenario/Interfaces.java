package dev.kelvin.bench.scenario;

import dev.kelvin.bench.client.Clients;
import dev.kelvin.bench.cluster.KelvinCluster;
import dev.kelvin.bench.operation.InterfaceOperations;
import dev.kelvin.bench.operation.Workload;
import dev.kelvin.bench.report.Report;
import dev.kelvin.bench.report.Table;
import dev.kelvin.bench.report.TableReport;
import dev.kelvin.bench.scenario.Turns.Side;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Measures Kelvin's own interfaces beside gRPC and etcdctl. */
@NullMarked
public final class Interfaces {
  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Each row is a fixed amount of work at one Kelvin cluster, with random values. The \
      *reference* does the same by gRPC over an open connection, unless the row names etcdctl. A \
      command runs once, and its time includes its start. With TLS, the clients are those of a \
      user, and each command logs in.

      The reference of `export` is a range. That of `usage`, of a folder of keys and of a search is \
      a range without values. That of the changes in `history` is a watch, and that of `undo` is an \
      old range that is written back. For the other rows of the console, it is the same method.""";

  private Interfaces() {}

  /** Measures an empty cluster that has both TCP protocols. */
  public static Report run(
      KelvinCluster kelvin, Path etcdctl, Workload workload, PrintWriter progress)
      throws IOException, InterruptedException {
    try (var clients = new Clients(kelvin)) {
      var operations = new InterfaceOperations(kelvin, clients, etcdctl, workload);
      var names = workload.chosen(operations.rows().keySet());
      operations.fill();
      Thread.sleep(workload.scaled(Everyday.REST_MILLIS));
      var turns = new Turns(workload.rounds(), progress);
      var table =
          new Table(
              "what",
              "reference, s",
              "interface, s",
              "ratio",
              "reference, CPU s",
              "interface, CPU s",
              "ratio");
      for (var name : names) {
        var pair = Objects.requireNonNull(operations.rows().get(name));
        var reference = new Side(kelvin, pair.reference());
        table.row(turns.time(name, reference, new Side(kelvin, pair.subject())).cells());
      }
      return new TableReport(table, 0);
    }
  }
}
