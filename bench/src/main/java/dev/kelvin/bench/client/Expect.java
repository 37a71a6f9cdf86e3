package dev.kelvin.bench.client;

import com.google.common.base.Ascii;

/** Checks answers. A wrong one ends the run with an {@link IllegalStateException}. */
public final class Expect {
  private static final int SHOWN_CHARS = 500;

  private Expect() {}

  public static void number(long got, long expected) {
    if (got != expected) {
      throw wrong(got + " in place of " + expected);
    }
  }

  /** Checks how often a text occurs in an answer. */
  public static void occurrences(String answer, String text, int expected) {
    int found = count(answer, text);
    if (found != expected) {
      throw wrong("%d times %s in place of %d: %s".formatted(found, text, expected, start(answer)));
    }
  }

  public static int count(String answer, String text) {
    int found = 0;
    for (int at = answer.indexOf(text); at >= 0; at = answer.indexOf(text, at + text.length())) {
      found++;
    }
    return found;
  }

  public static void that(boolean right, String otherwise) {
    if (!right) {
      throw wrong(otherwise);
    }
  }

  /** As much of an answer as a message can show. */
  static String start(String answer) {
    return Ascii.truncate(answer, SHOWN_CHARS, "…");
  }

  static IllegalStateException wrong(String what) {
    return new IllegalStateException("a wrong answer: " + what);
  }
}
