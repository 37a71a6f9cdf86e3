package dev.kelvin.bench.scenario;

import dev.kelvin.bench.client.Clients;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.operation.EverydayOperations;
import dev.kelvin.bench.operation.Workload;
import dev.kelvin.bench.report.EverydayReport;
import dev.kelvin.bench.report.Report;
import dev.kelvin.bench.report.Timing;
import dev.kelvin.bench.scenario.Turns.Side;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Measures many everyday operations in both systems. */
@NullMarked
public final class Everyday {
  /** Time in which the members finish the work that the first writes have left. */
  static final int REST_MILLIS = 10_000;

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Each row is a fixed amount of work for up to 24 clients, with random values. The values that \
      are read have 100 B, unless the row names a size. The times include the client. *First \
      round* is the ratio of the times when the members meet the operation for the first time, and \
      the other columns leave that round out. With TLS, the clients send the token of a user.""";

  private Everyday() {}

  /**
   * Runs each operation once, and then deletes the cluster. So the generator's code is compiled
   * before it meets the clusters that count, while these stay cold.
   */
  public static void rehearse(LocalCluster spare, Workload workload)
      throws IOException, InterruptedException {
    try (var clients = new Clients(spare)) {
      var operations = new EverydayOperations(clients, workload);
      var names = workload.chosen(operations.rows().keySet());
      operations.fill();
      for (var name : names) {
        Turns.turn(name, side(spare, operations, name), List.of());
      }
    }
    spare.wipe();
  }

  /** Measures two empty clusters. */
  public static Report run(
      LocalCluster etcd, LocalCluster kelvin, Workload workload, PrintWriter progress)
      throws IOException, InterruptedException {
    try (var toEtcd = new Clients(etcd);
        var toKelvin = new Clients(kelvin)) {
      var ofEtcd = new EverydayOperations(toEtcd, workload);
      var ofKelvin = new EverydayOperations(toKelvin, workload);
      ofEtcd.fill();
      ofKelvin.fill();
      Thread.sleep(workload.scaled(REST_MILLIS));
      var turns = new Turns(workload.rounds(), progress);
      var rows = new ArrayList<Timing>();
      for (var name : workload.chosen(ofEtcd.rows().keySet())) {
        rows.add(turns.time(name, side(etcd, ofEtcd, name), side(kelvin, ofKelvin, name)));
      }
      return new EverydayReport(rows);
    }
  }

  private static Side side(LocalCluster cluster, EverydayOperations operations, String name) {
    return new Side(cluster, Objects.requireNonNull(operations.rows().get(name)));
  }
}
