package dev.kelvin.kubernetes;

import org.jspecify.annotations.NullMarked;

/** A number, a boolean or null, which YAML has without quotes. */
@NullMarked
record Literal(String text) {
  static final Literal NULL = new Literal("null");

  static Literal of(long number) {
    return new Literal(Long.toString(number));
  }
}
