package dev.kelvin.auth;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.authpb.Permission;
import java.util.stream.IntStream;

/** Sets of keys for tests of other packages. */
public final class Permitted {
  private Permitted() {}

  /** Takes the key and the end of each range, as in the API. */
  public static KeyRanges ranges(String... bounds) {
    return KeyRanges.of(
        IntStream.range(0, bounds.length / 2)
            .mapToObj(
                i ->
                    Permission.newBuilder()
                        .setKey(ByteString.copyFromUtf8(bounds[2 * i]))
                        .setRangeEnd(ByteString.copyFromUtf8(bounds[2 * i + 1]))
                        .build())
            .toList());
  }
}
