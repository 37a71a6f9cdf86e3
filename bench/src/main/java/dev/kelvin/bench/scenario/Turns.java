package dev.kelvin.bench.scenario;

import com.google.common.io.Closer;
import dev.kelvin.bench.cluster.Cost;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Proc;
import dev.kelvin.bench.operation.Operation;
import dev.kelvin.bench.report.Timing;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Times two operations in alternating rounds, so that other activity of the machine affects both.
 */
@NullMarked
final class Turns {
  private static final Duration REST = Duration.ofMillis(100);
  private static final Duration CPU_AT_REST = Duration.ofMillis(20);
  private static final int MAX_RESTS = 5;

  /** An operation, and the cluster whose CPU time counts for it. */
  record Side(LocalCluster cluster, Operation operation) {}

  private final int rounds;
  private final PrintWriter progress;

  /** It goes on from row to row, so no side always has the first turn of a row. */
  private boolean referenceFirst;

  Turns(int rounds, PrintWriter progress) {
    this.rounds = rounds;
    this.progress = progress;
  }

  Timing time(String what, Side reference, Side subject) throws IOException, InterruptedException {
    var pids =
        Stream.of(reference, subject)
            .flatMap(side -> side.cluster.pids().stream())
            .distinct()
            .toList();
    var ofReference = new ArrayList<Cost>();
    var ofSubject = new ArrayList<Cost>();
    referenceFirst = !referenceFirst;
    for (int round = 0; round <= rounds; round++) {
      if (referenceFirst == (round % 2 == 0)) {
        ofReference.add(turn(what, reference, pids));
        ofSubject.add(turn(what, subject, pids));
      } else {
        ofSubject.add(turn(what, subject, pids));
        ofReference.add(turn(what, reference, pids));
      }
    }
    progress.printf("%s, s/CPU s: %s against %s%n", what, all(ofSubject), all(ofReference));
    progress.flush();
    return new Timing(
        what,
        laterMedian(ofReference, Cost::seconds),
        laterMedian(ofSubject, Cost::seconds),
        laterMedian(ofReference, Cost::cpuSeconds),
        laterMedian(ofSubject, Cost::cpuSeconds),
        ofSubject.getFirst().seconds() / ofReference.getFirst().seconds());
  }

  /**
   * Runs an operation once.
   *
   * @param resting the processes that get a moment to end what earlier turns have left
   */
  static Cost turn(String what, Side side, List<Long> resting)
      throws IOException, InterruptedException {
    try (var afterwards = Closer.create()) {
      var work = side.operation.prepare(afterwards);
      awaitRest(resting);
      return Cost.of(side.cluster, work);
    } catch (IllegalStateException | StatusRuntimeException e) {
      throw new IllegalStateException(
          "%s, at %s: %s".formatted(what, side.cluster.title(), e.getMessage()), e);
    }
  }

  private static void awaitRest(List<Long> pids) throws InterruptedException {
    for (int rest = 0; rest < MAX_RESTS && !pids.isEmpty(); rest++) {
      long beforeNanos = Proc.cpuNanos(pids);
      Thread.sleep(REST);
      if (Proc.cpuNanos(pids) - beforeNanos <= CPU_AT_REST.toNanos()) {
        return;
      }
    }
  }

  private static double laterMedian(List<Cost> costs, ToDoubleFunction<Cost> number) {
    return Rounds.median(costs.stream().skip(1).mapToDouble(number).toArray());
  }

  private static List<String> all(List<Cost> costs) {
    return costs.stream()
        .map(cost -> "%.2f/%.2f".formatted(cost.seconds(), cost.cpuSeconds()))
        .toList();
  }
}
