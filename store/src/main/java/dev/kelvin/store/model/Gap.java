package dev.kelvin.store.model;

import dev.kelvin.proto.mvccpb.KeyValue;
import org.jspecify.annotations.NullMarked;

/**
 * Stands in a response for keys and values that are read later. It is a key-value pair without a
 * key, which no real one is.
 */
@NullMarked
public final class Gap {
  public static final KeyValue UNMEASURED = of(0);

  private Gap() {}

  /** Returns the gap for keys and values that have this length as fields of the response. */
  public static KeyValue of(long bytes) {
    return KeyValue.newBuilder().setVersion(bytes).build();
  }

  public static boolean is(KeyValue kv) {
    return kv.getKey().isEmpty();
  }

  public static long bytes(KeyValue gap) {
    return gap.getVersion();
  }
}
