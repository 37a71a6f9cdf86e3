package dev.kelvin.kubernetes;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes the fields in which two objects differ, each with its path and its two values. */
@NullMarked
final class FieldDifference {
  /** The fields that tell the items of a list apart: containers, conditions, mounts, managers. */
  private static final List<String> IDENTIFIERS = List.of("name", "type", "mountPath", "manager");

  private static final Pattern WORD = Pattern.compile("[\\w-]+");

  private final YamlText text;

  FieldDifference(YamlText text) {
    this.text = text;
  }

  void objects(Fields before, Fields after) {
    fields("", before, after);
  }

  private void fields(String path, Fields before, Fields after) {
    var both = new Fields();
    both.values().putAll(before.values());
    both.values().putAll(after.values());
    for (var name : both.values().keySet()) {
      var dot = path.isEmpty() ? "" : ".";
      var step = WORD.matcher(name).matches() ? dot + name : "[" + name + "]";
      compare(path, step, before.get(name), after.get(name));
    }
  }

  private void compare(
      String parent, String step, @Nullable Object before, @Nullable Object after) {
    if (text.isFull() || Objects.equals(before, after)) {
      return;
    }
    var path = parent + step;
    if (before instanceof Fields old && after instanceof Fields next) {
      fields(path, old, next);
    } else if (before instanceof List<?> old && after instanceof List<?> next) {
      lists(path, old, next);
    } else {
      if (before != null) {
        text.add("- ", Map.of(path, before));
      }
      if (after != null) {
        text.add("+ ", Map.of(path, after));
      }
    }
  }

  private void lists(String path, List<?> before, List<?> after) {
    for (var identifier : IDENTIFIERS) {
      var old = byIdentifier(before, identifier);
      var next = byIdentifier(after, identifier);
      if (old.size() == before.size()
          && next.size() == after.size()
          && shared(old, next).equals(shared(next, old))) {
        var names = new LinkedHashSet<>(old.keySet());
        names.addAll(next.keySet());
        for (var name : names) {
          compare(path, "[" + identifier + "=" + name + "]", old.get(name), next.get(name));
        }
        return;
      }
    }
    byPosition(path, before, after);
  }

  private static Map<String, Fields> byIdentifier(List<?> items, String identifier) {
    var found = new LinkedHashMap<String, Fields>();
    for (var item : items) {
      if (item instanceof Fields fields && fields.get(identifier) instanceof String name) {
        found.put(name, fields);
      }
    }
    return found;
  }

  /** In the order of the first. A change of the order is a difference, too. */
  private static List<String> shared(Map<String, Fields> first, Map<String, Fields> second) {
    var names = new ArrayList<>(first.keySet());
    names.retainAll(second.keySet());
    return names;
  }

  /** Leaves out the equal ends, so that one new item does not shift all that follow. */
  private void byPosition(String path, List<?> before, List<?> after) {
    int beforeEnd = before.size();
    int afterEnd = after.size();
    while (Math.min(beforeEnd, afterEnd) > 0
        && before.get(beforeEnd - 1).equals(after.get(afterEnd - 1))) {
      beforeEnd--;
      afterEnd--;
    }
    for (int i = 0; i < Math.max(beforeEnd, afterEnd); i++) {
      compare(
          path,
          "[" + i + "]",
          i < beforeEnd ? before.get(i) : null,
          i < afterEnd ? after.get(i) : null);
    }
  }
}
