package dev.kelvin.store.catalog;

import dev.kelvin.proto.console.Tally;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Keeps the tallies with the highest scores. Among equal ones, the first wins. */
final class Ranking {
  private final int places;
  private final ToLongFunction<Tally> score;
  private final PriorityQueue<Tally> lowestFirst;

  Ranking(int places, ToLongFunction<Tally> score) {
    this.places = places;
    this.score = score;
    lowestFirst = new PriorityQueue<>(order(score).reversed());
  }

  /** The highest first. */
  static Comparator<Tally> order(ToLongFunction<Tally> score) {
    return Comparator.comparingLong(score).reversed().thenComparing(Tally::getKey, Folder.ORDER);
  }

  void offer(Tally tally) {
    boolean full = lowestFirst.size() == places;
    if (score.applyAsLong(tally) > (full ? score.applyAsLong(lowestFirst.element()) : 0)) {
      if (full) {
        lowestFirst.remove();
      }
      lowestFirst.add(tally);
    }
  }

  Stream<Tally> tallies() {
    return lowestFirst.stream();
  }
}
