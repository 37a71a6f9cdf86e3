package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.report.Verdicts;
import java.io.PrintWriter;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Lets two clusters take turns, so that other activity of the machine affects both. */
@NullMarked
record AlternatingRounds(
    LocalCluster etcd, LocalCluster kelvin, int rounds, Verdicts verdicts, PrintWriter progress) {
  /** Adds the medians of a measurement to the verdicts. */
  void run(int warmUpRounds, BiConsumer<LocalCluster, Samples> measurement) {
    var ofEtcd = new Samples(etcd.title(), progress);
    var ofKelvin = new Samples(kelvin.title(), progress);
    for (int round = -warmUpRounds; round < rounds; round++) {
      ofEtcd.warmUp(round < 0);
      ofKelvin.warmUp(round < 0);
      measurement.accept(etcd, ofEtcd);
      measurement.accept(kelvin, ofKelvin);
    }
    ofEtcd.judge(ofKelvin, verdicts);
  }
}
