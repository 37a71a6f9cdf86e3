package dev.kelvin.store.rocks;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.MutableDBOptions;

/** What RocksDB can do, and its Java API does not offer. */
@NullMarked
final class RocksInternals {
  private RocksInternals() {}

  /** The public builder knows only some of the options that an open database can change. */
  static MutableDBOptions mutableOptions(Map<String, Object> options) {
    try {
      var constructor =
          MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
      constructor.setAccessible(true);
      return constructor.newInstance(
          options.keySet().toArray(String[]::new),
          options.values().stream().map(String::valueOf).toArray(String[]::new));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of RocksDB has other mutable options", e);
    }
  }
}
