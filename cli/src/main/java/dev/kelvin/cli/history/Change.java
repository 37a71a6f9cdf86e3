package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * A key in two states of a cluster.
 *
 * @param before {@link #ABSENT} if the change creates the key
 * @param after {@link #ABSENT} if the change deletes it
 */
@NullMarked
record Change(KeyValue before, KeyValue after) {
  static final KeyValue ABSENT = KeyValue.getDefaultInstance();

  /** Receives changes in the order of their keys. */
  @FunctionalInterface
  interface Sink {
    void accept(Change change) throws IOException;
  }

  /** Finds the changes that lead from one state of a range to another. */
  static void between(KeySource from, KeySource to, Keys.Range range, Sink sink)
      throws IOException {
    try (var befores = from.open(range.key(), range.end());
        var afters = to.open(range.key(), range.end())) {
      var before = next(befores);
      var after = next(afters);
      while (!before.equals(ABSENT) || !after.equals(ABSENT)) {
        int order = order(before, after);
        var change = new Change(order <= 0 ? before : ABSENT, order >= 0 ? after : ABSENT);
        if (!change.isEmpty()) {
          sink.accept(change);
        }
        before = order <= 0 ? next(befores) : before;
        after = order >= 0 ? next(afters) : after;
      }
    }
  }

  private static KeyValue next(KeySource.Cursor cursor) throws IOException {
    var kv = cursor.next();
    return kv == null ? ABSENT : kv;
  }

  /** The end of a source comes after all keys. */
  private static int order(KeyValue one, KeyValue other) {
    if (one.equals(ABSENT) || other.equals(ABSENT)) {
      return one.equals(ABSENT) ? 1 : -1;
    }
    return ByteString.unsignedLexicographicalComparator().compare(one.getKey(), other.getKey());
  }

  ByteString key() {
    return creates() ? after.getKey() : before.getKey();
  }

  boolean creates() {
    return before.equals(ABSENT);
  }

  boolean deletes() {
    return after.equals(ABSENT);
  }

  /** Whether both states are the same, apart from revisions and versions. */
  boolean isEmpty() {
    return creates() == deletes()
        && before.getLease() == after.getLease()
        && before.getValue().equals(after.getValue());
  }

  String action() {
    if (creates()) {
      return "create";
    }
    return deletes() ? "delete" : "update";
  }
}
