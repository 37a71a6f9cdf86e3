package dev.kelvin.kubernetes;

import org.jspecify.annotations.NullMarked;

/** Limits the memory, the time and the stack that one value takes. */
@NullMarked
final class Budget {
  private static final int MAX_FIELDS = 200_000;
  private static final int MAX_DEPTH = 100;

  /** CBOR can repeat a long text by a short reference. */
  private static final int MAX_CHARACTERS = 16 << 20;

  private int fields;
  private long characters;

  void countField(int depth) throws UnreadableException {
    if (depth > MAX_DEPTH) {
      throw new UnreadableException("it is nested more than " + MAX_DEPTH + " levels deep");
    }
    if (++fields > MAX_FIELDS) {
      throw new UnreadableException("it has more than " + MAX_FIELDS + " fields");
    }
  }

  String counted(String text) throws UnreadableException {
    characters += text.length();
    if (characters > MAX_CHARACTERS) {
      throw new UnreadableException("it has more than " + MAX_CHARACTERS + " characters");
    }
    return text;
  }
}
