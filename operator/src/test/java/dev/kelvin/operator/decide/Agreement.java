package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Condition.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What holds of conditions whatever they are about: no two of them say what cannot both be so. */
public final class Agreement {
  /** The reasons for which a cluster is unavailable although nothing is wrong. */
  private static final Set<String> HARMLESS =
      Set.of("NotFounded", "NoPodReady", "UsersPending", "Hibernating", "Hibernated", "Waking");

  private Agreement() {}

  /**
   * Looks at all of a cluster's conditions.
   *
   * @throws AssertionError when they do not agree
   */
  public static void check(List<Condition> conditions) {
    Map<Type, Condition> by =
        conditions.stream().collect(Collectors.toMap(Condition::type, Function.identity()));
    assertEquals(Type.values().length, by.size(), conditions::toString);
    for (var condition : conditions) {
      assertFalse(condition.message().isBlank(), conditions::toString);
      assertTrue(condition.reason().matches("[A-Z][A-Za-z]+"), conditions::toString);
    }
    boolean available = by.get(Type.AVAILABLE).holds();
    boolean progressing = by.get(Type.PROGRESSING).holds();
    boolean degraded = by.get(Type.DEGRADED).holds();
    boolean stalled = by.get(Type.STALLED).holds();
    if (by.get(Type.READY).holds()) {
      assertTrue(
          available != by.get(Type.HIBERNATED).holds() && !progressing && !degraded && !stalled,
          conditions::toString);
    } else {
      assertTrue(
          conditions.stream()
              .filter(c -> c.type() != Type.READY)
              .anyMatch(c -> c.reason().equals(by.get(Type.READY).reason())),
          conditions::toString);
    }
    if (stalled) {
      assertTrue(degraded && !progressing, conditions::toString);
    }
    if (!available && !HARMLESS.contains(by.get(Type.AVAILABLE).reason())) {
      assertTrue(degraded, conditions::toString);
    }
    if (by.get(Type.DEGRADED).message().equals("every member is healthy")) {
      assertTrue(available, conditions::toString);
    }
  }
}
