package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Keys that can be read several times, with the same result. */
@NullMarked
@FunctionalInterface
public interface KeySource {
  /**
   * Begins to read the keys of a range, in the order of their unsigned bytes.
   *
   * @param end the exclusive end; one zero byte if there is none, as in etcd's API
   */
  Cursor open(ByteString key, ByteString end) throws IOException;

  /** One pass over the keys. */
  @FunctionalInterface
  interface Cursor extends AutoCloseable {
    /** Returns null after the last key. */
    @Nullable KeyValue next() throws IOException;

    @Override
    default void close() {}
  }
}
