package dev.kelvin.trace;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * What the request log has beside refused logins and changes of users and members.
 *
 * @param slowNanos a request that takes longer is logged; 0 for none
 * @param slowApplyNanos the same for a batch of log entries that the store applies
 */
public record RequestLogSettings(
    long slowNanos,
    long slowApplyNanos,
    List<ByteString> writePrefixes,
    List<ByteString> readPrefixes) {
  static final RequestLogSettings NONE = new RequestLogSettings(0, 0, List.of(), List.of());
}
