package dev.kelvin.kubernetes;

import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The fields of an object, sorted by name as kubectl shows them. Numbered fields come first. */
@NullMarked
record Fields(SortedMap<String, Object> values) {
  private static final int MAX_DIGITS = 9;
  private static final Comparator<String> ORDER =
      Comparator.<String>comparingInt(name -> isNumber(name) ? name.length() : MAX_DIGITS + 1)
          .thenComparing(Comparator.naturalOrder());

  Fields() {
    this(new TreeMap<>(ORDER));
  }

  static boolean isNumber(String name) {
    for (int i = 0; i < name.length(); i++) {
      if (i == MAX_DIGITS || name.charAt(i) < '0' || name.charAt(i) > '9') {
        return false;
      }
    }
    return !name.isEmpty();
  }

  @Nullable Object get(String name) {
    return values.get(name);
  }

  void put(String name, Object value) {
    values.put(name, value);
  }

  /** Returns the fields of a field, or a new empty set if it has none. */
  Fields child(String name) {
    return get(name) instanceof Fields fields ? fields : new Fields();
  }
}
