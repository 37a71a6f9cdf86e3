package dev.kelvin.watch;

import dev.kelvin.store.model.Change;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds the watches of a change by its key and its kind. A watch that filters a change out costs
 * nothing then. Not thread-safe.
 *
 * @param <W> what is kept for a watch
 */
final class WatchIndex<W> {
  private final Function<W, Watcher> watcherOf;
  private final IntervalIndex<W> unfiltered;
  private final IntervalIndex<W> puts;
  private final IntervalIndex<W> deletions;

  /** Watches with both filters, which get only progress notifications. */
  private final IntervalIndex<W> silent;

  WatchIndex(Function<W, Watcher> watcherOf) {
    this.watcherOf = watcherOf;
    var order = Comparator.comparing(watcherOf, Watcher.BY_STREAM);
    unfiltered = new IntervalIndex<>(order);
    puts = new IntervalIndex<>(order);
    deletions = new IntervalIndex<>(order);
    silent = new IntervalIndex<>(order);
  }

  int size() {
    return unfiltered.size() + puts.size() + deletions.size() + silent.size();
  }

  void clear() {
    List.of(unfiltered, puts, deletions, silent).forEach(IntervalIndex::clear);
  }

  void add(W watch) {
    var watcher = watcherOf.apply(watch);
    indexOf(watcher.request).add(watcher.range, watch);
  }

  void remove(W watch) {
    var watcher = watcherOf.apply(watch);
    indexOf(watcher.request).remove(watcher.range, watch);
  }

  /**
   * Visits all watches of a change.
   *
   * @param visitor gets those with the same range and filters together, and must not change the set
   */
  void visit(Change change, Consumer<SortedSet<W>> visitor) {
    var key = change.kv().getKey();
    unfiltered.visit(key, visitor);
    (change.deletion() ? deletions : puts).visit(key, visitor);
  }

  private IntervalIndex<W> indexOf(WatchRequest request) {
    if (request.noPut()) {
      return request.noDelete() ? silent : deletions;
    }
    return request.noDelete() ? puts : unfiltered;
  }
}
