package dev.kelvin.server.rest;

import jakarta.inject.Singleton;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the results of health checks for the metrics. */
@Singleton
public class HealthMeter {
  /** Outcomes of one check. */
  public static final class Outcomes {
    private final LongAdder successes = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private volatile boolean held;

    public long successes() {
      return successes.sum();
    }

    public long errors() {
      return errors.sum();
    }

    /** Whether the check succeeded the last time. */
    public boolean held() {
      return held;
    }
  }

  /**
   * Identifies a check.
   *
   * @param type {@code livez} or {@code readyz}
   */
  public record Key(String type, String name) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return (type + '/' + name).compareTo(other.type + '/' + other.name);
    }
  }

  private final LongAdder healthy = new LongAdder();
  private final LongAdder sick = new LongAdder();
  private final Map<Key, Outcomes> checks = new ConcurrentHashMap<>();

  void health(boolean outcome) {
    (outcome ? healthy : sick).increment();
  }

  void check(String type, String name, boolean holds) {
    var outcomes = checks.computeIfAbsent(new Key(type, name), _ -> new Outcomes());
    outcomes.held = holds;
    (holds ? outcomes.successes : outcomes.errors).increment();
  }

  /** Number of times that {@code /health} reported a healthy node. */
  public long healthy() {
    return healthy.sum();
  }

  /** Number of times that {@code /health} reported an unhealthy node. */
  public long sick() {
    return sick.sum();
  }

  /**
   * Outcomes of the checks of {@code /livez} and {@code /readyz} that were requested at least once.
   */
  public Map<Key, Outcomes> checks() {
    return new TreeMap<>(checks);
  }
}
